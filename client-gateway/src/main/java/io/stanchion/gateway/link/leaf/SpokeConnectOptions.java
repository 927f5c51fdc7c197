package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.LinkJson;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a spoke says of itself in CONNECT, without its credentials.
 *
 * @param cluster a server without a cluster counts as a cluster of its own name
 * @param remoteAccount the account of the link at the spoke; nats-server 2.9 sends none
 * @param deniedImports the spoke's {@code deny_imports}
 * @param checksExportedSubjects whether it may be a nats-server that applies our lists to the original subject of an imported stream
 */
record SpokeConnectOptions(
        String serverId,
        String name,
        String cluster,
        String remoteAccount,
        List<Subject> deniedImports,
        boolean checksExportedSubjects,
        boolean isHub,
        boolean requestsIsolation) {
    // A spoke recognises these errors by their words, and waits longer before it dials again.
    static final String SAME_CLUSTER = "remote leafnode has same cluster name";
    static final String MINIMUM_VERSION = "connection rejected since minimum version required is";

    /** Each message for the spoke is compared with each entry. */
    private static final int DENIED_IMPORTS_MAX = 1024;

    private static final Pattern VERSION = Pattern.compile("v?(\\d{1,9})\\.(\\d{1,9})\\.(\\d{1,9}).*");

    /** Why a spoke with a valid login cannot be linked. */
    record Refusal(String error, CloseReason reason) {}

    static SpokeConnectOptions of(LinkJson connect) {
        String name = LinkIdentity.printable(connect.text("name"));
        int[] version = numbersOf(connect.text("version"));
        return new SpokeConnectOptions(
                LinkIdentity.printable(connect.text("server_id")),
                name,
                clusterOf(connect, name),
                LinkIdentity.printable(connect.text("remote_account")),
                connect.texts("deny_pub").stream()
                        .limit(DENIED_IMPORTS_MAX)
                        .map(Subject::of)
                        .filter(Subject::isPattern)
                        .toList(),
                version[0] == 2 && version[1] < 15,
                connect.flag("is_hub"),
                connect.flag("isolate"));
    }

    /**
     * Returns null if this node can give the spoke what it asks for.
     *
     * @param minVersion empty for any
     */
    static @Nullable Refusal findRefusal(LinkJson connect, String ownCluster, String minVersion) {
        if (connect.has("gateway")) {
            return new Refusal("a gateway has connected to the port for leaf nodes", CloseReason.WRONG_PORT);
        }
        if (connect.text("cluster").equals(ownCluster)) {
            return new Refusal(SAME_CLUSTER, CloseReason.WRONG_CLUSTER);
        }
        if (Arrays.compare(numbersOf(connect.text("version")), numbersOf(minVersion)) < 0) {
            return new Refusal(MINIMUM_VERSION + " \"" + minVersion + "\"", CloseReason.MINIMUM_VERSION);
        }
        if (connect.texts("deny_pub").size() > DENIED_IMPORTS_MAX) {
            return new Refusal(
                    "deny_imports has more than " + DENIED_IMPORTS_MAX + " entries; use wildcards",
                    CloseReason.PROTOCOL_VIOLATION);
        }
        return null;
    }

    static String clusterOf(LinkJson infoOrConnect, String serverName) {
        String cluster = LinkIdentity.printable(infoOrConnect.text("cluster"));
        return (cluster.isEmpty() ? serverName : cluster).replace(' ', '_');
    }

    /** A text that is no version is older than every version. */
    private static int[] numbersOf(String version) {
        Matcher parts = VERSION.matcher(version);
        int[] numbers = new int[3];
        if (parts.matches()) {
            Arrays.setAll(numbers, i -> Integer.parseInt(parts.group(i + 1)));
        }
        return numbers;
    }

    long heapBytes() {
        return deniedImports.stream().mapToLong(Subject::heapBytes).sum();
    }
}
