package io.stanchion.gateway.wire;

/** The version of nats-server and the level of its JetStream API that a node announces. Clients choose their features by both. */
public enum ApiLevel {
    /** While some nodes of the cluster run a version without the later features. */
    DURING_UPGRADE("2.10.29", 0),
    LATEST("2.15.3", 5);

    private final String version;
    private final int number;

    ApiLevel(String version, int number) {
        this.version = version;
        this.number = number;
    }

    /** @param isUpgraded whether the cluster has the feature level for {@link #LATEST} */
    public static ApiLevel of(boolean isUpgraded) {
        return isUpgraded ? LATEST : DURING_UPGRADE;
    }

    public String version() {
        return version;
    }

    public int number() {
        return number;
    }
}
