package io.stanchion.chaos.isolation;

import io.stanchion.chaos.cluster.NodeProcess;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The accounts of the cluster. Each has one user, whose name and password are the name of the account. */
final class Accounts {
    static final String BYSTANDER = "bystander";

    private static final int ATTACKERS = 64;

    private Accounts() {}

    /** Consecutive attacks use different accounts, so that none starts throttled. */
    static String attacker(int number) {
        return "attacker" + number % ATTACKERS;
    }

    static String configuration() {
        String limits = "{max_file: 200MB, max_streams: %d, max_consumers: %d}"
                .formatted(Attacker.IDLE_STREAMS + Attacker.FURTHER_STREAMS + 1, Attacker.CONSUMERS);
        return IntStream.range(0, ATTACKERS)
                .mapToObj(number -> account(attacker(number), limits))
                .collect(Collectors.joining(
                        "", "jetstream: enabled\naccounts {\n" + account(BYSTANDER, "enabled"), "}\n"));
    }

    static String url(NodeProcess node, String user) {
        return node.clientUrl().replace("//", "//" + user + ":" + user + "@");
    }

    static String connectLine(String user) {
        return Frames.json("CONNECT {'verbose':false,'pedantic':false,'headers':true,'user':'%1$s','pass':'%1$s'}\r\n"
                .formatted(user));
    }

    private static String account(String name, String jetStream) {
        return "  %1$s {jetstream: %2$s, users: [{user: %1$s, password: %1$s}]}\n".formatted(name, jetStream);
    }
}
