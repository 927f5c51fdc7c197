package io.stanchion.gateway.jetstream.json;

/** The response to a request that has no other result. */
public record Success(boolean success) {
    public static final Success TRUE = new Success(true);
}
