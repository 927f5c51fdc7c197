package io.stanchion.gateway.jetstream;

/** The response to a request that has no other result. */
public record SuccessJson(boolean success) {
    public static final SuccessJson TRUE = new SuccessJson(true);
}
