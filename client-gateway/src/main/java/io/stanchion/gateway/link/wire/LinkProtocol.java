package io.stanchion.gateway.link.wire;

/** The three protocols between NATS servers. They have the same operations, and differ in their spelling. */
public enum LinkProtocol {
    LEAF("Leafnode", "lid"),
    /** NATS calls these links gateways. */
    SUPER_CLUSTER("Gateway", "gid"),
    ROUTE("Route", "rid");

    private final String title;
    private final String idPrefix;

    LinkProtocol(String title, String idPrefix) {
        this.title = title;
        this.idPrefix = idPrefix;
    }

    /** The name in the log of nats-server. */
    public String title() {
        return title;
    }

    /** Precedes the ID of a link in the log, as {@code cid} precedes that of a client. */
    public String idPrefix() {
        return idPrefix;
    }

    /** Whether each line names its account. A leaf link has only one. */
    public boolean namesAccount() {
        return this != LEAF;
    }
}
