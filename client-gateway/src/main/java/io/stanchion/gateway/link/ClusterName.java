package io.stanchion.gateway.link;

/**
 * The name that this node gives to other servers.
 *
 * @param isDynamic whether no member of the cluster has configured it, so that the name of another member may replace it
 */
public record ClusterName(String text, boolean isDynamic) {
    /** The rule of nats-server: a configured name replaces a dynamic one, and of two dynamic names the greater one remains. */
    boolean yieldsTo(ClusterName other) {
        return isDynamic && !other.text.isEmpty() && (!other.isDynamic || text.compareTo(other.text) < 0);
    }
}
