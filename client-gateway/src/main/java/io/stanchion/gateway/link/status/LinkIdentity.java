package io.stanchion.gateway.link.status;

import io.stanchion.gateway.core.SubjectRules;

/**
 * Who is at the other end of a link, for monitoring and the log. The other server chooses these names, so they are truncated, and control
 * characters are replaced.
 *
 * @param cluster the other cluster of a super-cluster, or the cluster of a leaf node
 * @param account this node's account on a leaf link; otherwise empty
 * @param user the login of an accepted link; empty for none
 * @param isConfigured whether the configuration names the other side
 * @param imports what the other server of a route imports
 * @param exports what the other server of a route exports
 * @param role only for a leaf link
 */
public record LinkIdentity(
        String serverId,
        String serverName,
        String cluster,
        String account,
        String user,
        boolean isConfigured,
        SubjectRules imports,
        SubjectRules exports,
        LeafRole role) {
    private static final int NAME_LENGTH_MAX = 256;

    public static final LinkIdentity UNKNOWN = new LinkIdentity("", "", "", "", "", false);

    public LinkIdentity {
        serverId = printable(serverId);
        serverName = printable(serverName);
        cluster = printable(cluster);
    }

    /** For a route or a gateway connection. */
    public LinkIdentity(
            String serverId,
            String serverName,
            String cluster,
            String account,
            String user,
            boolean isConfigured,
            SubjectRules imports,
            SubjectRules exports) {
        this(serverId, serverName, cluster, account, user, isConfigured, imports, exports, new LeafRole(false, false));
    }

    /** Without permissions. */
    public LinkIdentity(
            String serverId, String serverName, String cluster, String account, String user, boolean isConfigured) {
        this(serverId, serverName, cluster, account, user, isConfigured, SubjectRules.ALL, SubjectRules.ALL);
    }

    public LinkIdentity with(LeafRole changed) {
        return new LinkIdentity(serverId, serverName, cluster, account, user, isConfigured, imports, exports, changed);
    }

    /** Makes a text of another server safe for the log. */
    public static String printable(String text) {
        StringBuilder safe = new StringBuilder();
        text.codePoints()
                .limit(NAME_LENGTH_MAX)
                .forEach(c -> safe.appendCodePoint(Character.isISOControl(c) ? '?' : c));
        return safe.toString();
    }
}
