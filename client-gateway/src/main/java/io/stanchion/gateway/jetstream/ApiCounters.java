package io.stanchion.gateway.jetstream;

import java.util.concurrent.atomic.LongAdder;

/** Counts the API requests of one account on this node. Thread-safe. */
final class ApiCounters {
    private final LongAdder requests = new LongAdder();
    private final LongAdder errors = new LongAdder();

    void onRequest() {
        requests.increment();
    }

    void onError() {
        errors.increment();
    }

    long requests() {
        return requests.sum();
    }

    long errors() {
        return errors.sum();
    }
}
