package io.stanchion.node.cli.importer;

import java.io.IOException;

/** The running old server does not answer, or refuses a request. Unlike a failure of the target, this is worth another attempt. */
final class SourceException extends IOException {
    private static final long serialVersionUID = 1;

    SourceException(String message) {
        super(message);
    }

    SourceException(String message, Throwable cause) {
        super(message, cause);
    }
}
