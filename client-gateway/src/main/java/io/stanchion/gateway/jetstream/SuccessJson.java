package io.stanchion.gateway.jetstream;

/** The response to a request that has no other result. */
record SuccessJson(boolean success) {
    static final SuccessJson TRUE = new SuccessJson(true);
}
