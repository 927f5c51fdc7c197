package io.stanchion.systemtests.matrix;

import java.io.IOException;

/** Something that a client does. */
interface Action {
    void run() throws IOException;
}
