package io.stanchion.gateway.core.trace;

import io.stanchion.gateway.core.Subject;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Where an account sends the traces of messages with the header {@code traceparent}.
 *
 * @param percent how many of these messages are traced, from 1 to 100
 */
public record TraceSampling(Subject destination, int percent) {
    public static final int ALL = 100;

    boolean draw() {
        return ThreadLocalRandom.current().nextInt(ALL) < percent;
    }
}
