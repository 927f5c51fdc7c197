package io.stanchion.gateway.link.route;

/**
 * A server that this node has heard of, by gossip or from another node.
 *
 * @param address {@code host:port} of its port for routes
 */
record ServerAddress(String serverId, String address) {
    static ServerAddress fromFact(String fact) {
        int blank = fact.indexOf(' ');
        return new ServerAddress(fact.substring(0, blank), fact.substring(blank + 1));
    }

    String toFact() {
        return serverId + " " + address;
    }
}
