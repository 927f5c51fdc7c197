package io.stanchion.gateway.wire;

/** The version of nats-server and the level of its JetStream API that a node announces. Clients choose their features by both. */
public final class ApiLevel {
    public static final String NATS_VERSION = "2.15.3";
    public static final int NUMBER = 5;

    private ApiLevel() {}
}
