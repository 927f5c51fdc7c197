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
 * <p>A change of what {@code apply} does needs a new level, too: it asks {@link io.stanchion.raftsm.model.MachineState#featureLevel}, or replicas
 * would differ.
 */
public final class FeatureLevel {
    public static final int FIRST = 1;

    /** Links to other NATS servers: their fields in the log, and the origin of interest and messages in the mesh. A node has no link below it. */
    public static final int LINKS = 2;

    /** JetStream: its settings and commands in the log, its rows in the store, and its frames in the mesh. */
    public static final int JETSTREAM = 3;

    /** Each account has its own limit of work in an entry, which also counts bytes. Sources cannot multiply a message without limit. */
    public static final int WORK_SHARES = 4;

    /** A command of an administrator names the ID of its stream, and apply checks it. */
    public static final int EXPECTED_STREAM_ID = 5;

    /** A JetStream consumer is charged less memory. A new stream is compared only with the streams whose subjects begin like its own. */
    public static final int MANY_CONSUMERS = 6;

    /** An entry may hold the batches of several gateways. */
    public static final int MERGED_ENTRIES = 6;

    /** A search through the runs of a stream is charged for their subjects and for backward seeks. */
    public static final int WALK_COSTS = 6;

    /** The JetStream features of nats-server 2.11 to 2.15, and streams whose messages come from other servers. */
    public static final int NATS_2_15 = 7;

    /** The subject transforms of a stream may repeat a wildcard, and have functions such as {@code partition}. */
    public static final int MAPPING_FUNCTIONS = 8;

    /** Retention is charged only for the consumers that may match a subject. Deleting or resetting a consumer examines only what it has kept. */
    public static final int SELECTIVE_RETENTION = 8;

    /** The record of an MQTT session can be replaced while the storage is full. */
    public static final int MQTT = 8;

    /** A consumer may have order per key. Its pending messages may be held or granted. */
    public static final int ORDER_PER_KEY = 9;

    /** Consumers of JetStream have dead letters, and the dead letters of both protocols can be sent back. */
    public static final int DEAD_LETTERS = 9;

    /** A durable of NATS Streaming can be paused. */
    public static final int PAUSED_DURABLES = 9;

    /** Old messages may move to object storage. */
    public static final int TIERED_STORAGE = 10;

    /** A dead letter can be sent back after its original was deleted. */
    public static final int LETTER_REFERENCES = 11;

    /** A check for overlapping subjects or filters looks up a limited number of tokens. */
    public static final int OVERLAP_LOOKUPS = 12;

    /** Matching a subject is charged for its tokens, and retention spends limited time on the filters for one subject. */
    public static final int TOKEN_COSTS = 13;

    /** A dead letter that is refused because its target has too many filters is charged for counting them. */
    public static final int REFUSAL_COSTS = 14;

    /** The reply to a successful connect has the number of the session. */
    public static final int SESSION_NUMBERS = 15;

    private FeatureLevel() {}

    /** The first version of the program that knows each level, from the first level on. */
    private static List<String> versions() {
        return List.of(
                "0.1.0",
                "0.1.0 with links",
                "0.1.0 with JetStream",
                "0.1.0 with work shares",
                "0.1.0 with stream IDs",
                "0.1.0 with many consumers",
                "0.1.0 with the features of NATS 2.15",
                "0.1.0 with mapping functions",
                "0.1.0 with order per key",
                "0.1.0 with tiered storage",
                "0.1.0 with resends of deleted messages",
                "0.1.0 with bounded overlap checks",
                "0.1.0 with bounded matching",
                "0.1.0 with bounded refusals of dead letters",
                "0.1.0 with session numbers in replies");
    }

    /** The level that a command needs, if it is not the first one. */
    private static Map<CommandCase, Integer> laterCommands() {
        return Map.of(
                CommandCase.ASSIGN_LINKS,
                LINKS,
                CommandCase.CONFIRM_LOCATION,
                TIERED_STORAGE,
                CommandCase.OFFLOAD,
                TIERED_STORAGE,
                CommandCase.RELEASE_OBJECTS,
                TIERED_STORAGE,
                CommandCase.RESEND,
                DEAD_LETTERS,
                CommandCase.PAUSE_DURABLE,
                PAUSED_DURABLES,
                CommandCase.STREAM,
                JETSTREAM,
                CommandCase.PUT_CONSUMER,
                JETSTREAM,
                CommandCase.DELETE_CONSUMER,
                JETSTREAM);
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
