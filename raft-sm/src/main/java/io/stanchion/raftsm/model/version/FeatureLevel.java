package io.stanchion.raftsm.model.version;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.CommandProto.CommandCase;
import java.util.List;
import java.util.Map;

/**
 * The set of log features that all nodes of a cluster can apply. During an upgrade, nodes of two versions run together,
 * and an old node would stop at a command that it does not know. So each version that adds something to the log has a
 * higher level than the one before. The leader raises the level of the cluster when all members know a higher one, and
 * new features wait until then. The level never decreases.
 *
 * <p>A release adds at most one level, which may change freely until it is released. After the first release, a change of what {@code apply}
 * does belongs to that level too: it asks {@link io.stanchion.raftsm.model.MachineState#featureLevel}, or replicas would differ. Before the
 * first release, such a change raises the {@link DataFormat} instead.
 */
public final class FeatureLevel {
    public static final int FIRST = 1;

    private FeatureLevel() {}

    /** The first version of the program that knows each level, from the first level on. */
    private static List<String> versions() {
        return List.of("0.1.0");
    }

    /** The level that a command needs, if it is not the first one. */
    private static Map<CommandCase, Integer> laterCommands() {
        return Map.of();
    }

    /** The highest level that this version knows. */
    public static int known() {
        return versions().size();
    }

    /** The first version that knows a level. */
    public static String versionOf(int level) {
        return versions().get(level - FIRST);
    }

    /**
     * The level that the cluster must have before this command may enter the log. So far, the server checks this for
     * commands of administrators only.
     */
    public static int neededBy(CommandProto command) {
        return laterCommands().getOrDefault(command.getCommandCase(), FIRST);
    }
}
