package io.stanchion.raftsm.budget;

import io.stanchion.proto.StreamSources;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.record.DeadLetterStatsRecord;
import java.util.List;

/**
 * What the objects of the replicated state cost, in bytes. A cost covers the node that needs most: the leader, with the model, its own objects
 * for deliveries and timers, and one copy as a row or a snapshot. {@code MemoryCostTest} compares them with the measured heap.
 *
 * <p>Apply decides by these numbers, so they are part of the data format.
 */
public final class MemoryCost {
    private static final int SESSION_BYTES = 900;
    private static final int INBOX_PREFIX_BYTES = 200;

    /** Most of it is for the headers of runs that the store reads ahead to trim the channel. */
    private static final int CHANNEL_BYTES = 4_400;

    /** Besides its channel. Includes the ID of its last message. */
    private static final int STREAM_BYTES = 2_000;

    /** The objects of a subject, a tag, a source or an entry of metadata; for a subject, also the subscription of the gateway. */
    private static final int CONFIG_ELEMENT_BYTES = 600;

    /** Each further token of a subject is a node in the router of the gateway. */
    private static final int SUBJECT_TOKEN_BYTES = 120;

    /** The configuration is in the model, in the gateway and in a row, and a character may take two bytes. */
    private static final int CONFIG_COPIES = 6;

    /** The leader's reader of a remote origin, with its subscriptions on all nodes. */
    private static final int REMOTE_ORIGIN_BYTES = 8_000;

    /** The position of a source that was removed from its stream. Less than the source has cost, so a removal needs no memory. */
    public static final int REMOVED_SOURCE_BYTES = 500;

    private static final int CONSUMER_BYTES = 1_300;

    /** Includes the prepaid ranges of a {@link PendingCharge}. */
    private static final int SUBSCRIPTION_BYTES = 2_000;

    /** Besides its consumer. Includes the prepaid ranges of pending messages and of matches. */
    private static final int JETSTREAM_MEMBER_BYTES = 4_600;

    /** The empty queues of a consumer with order per key, and the one message that they may always have. */
    public static final int KEY_ORDER_BYTES = 2_000;

    /** The ranges of the messages that have reached {@code max_deliver}. */
    public static final int EXHAUSTED_RANGES_BYTES = 6_000;

    private static final int CONSUMER_PART_BYTES = 300;

    private static final int FORMER_INBOX_BYTES = 160;

    /** Its row with three indexes, and the store's entry for its chunks. */
    private static final int LARGE_MESSAGE_BYTES = 900;

    /** The unit in which the objects beside pending messages are charged, such as the key of a message. No pending range costs more. */
    private static final int RANGE_BYTES = 768;

    /** Unless its consumer is compact, a range may be decoded in the model and on the leader, and wait in the queue of unsent deliveries. */
    private static final int PENDING_RANGE_BYTES = 320;

    /** An encoded message with its part of a page: in the model, in a row, and on the leader with its indexes and its first delivery. */
    private static final int COMPACT_BYTES = 32;

    /** One page of each of those copies is decoded. */
    private static final int DECODED_WEIGHT_MAX = 128;

    private static final int DECODED_BYTES = 224;

    /** A name is in the model, in a row that is read or written, and in a subject or a page of monitoring. */
    private static final int ASCII_CHAR_BYTES = 3;

    private static final int OTHER_CHAR_BYTES = 8;

    // Names up to these lengths are prepaid. So a client that comes back with other inboxes needs no more memory.
    private static final int SESSION_CHARS_PREPAID = 128;
    private static final int SUBSCRIPTION_CHARS_PREPAID = 256;
    private static final int FORMER_INBOX_CHARS_PREPAID = 128;

    private MemoryCost() {}

    public static long ofSession(String clientId, String heartbeatInbox, int connIdBytes, String user) {
        long names = ofText(clientId) + ofText(heartbeatInbox) + (long) ASCII_CHAR_BYTES * connIdBytes;
        return SESSION_BYTES + Math.max(names, ASCII_CHAR_BYTES * SESSION_CHARS_PREPAID) + ofText(user);
    }

    public static long ofInboxPrefixes(List<String> prefixes) {
        return prefixes.stream()
                .mapToLong(prefix -> INBOX_PREFIX_BYTES + ofText(prefix))
                .sum();
    }

    /** The name is kept in lower case, too. */
    public static long ofChannel(String name, String user) {
        return CHANNEL_BYTES + 2 * ofText(name) + ofText(user);
    }

    /** Of the part of a channel that only a stream has. Its index is not on the heap. */
    public static long ofStream(StreamConfig config) {
        long elements = (long) config.getSubjectsCount()
                + config.getMetadataCount()
                + config.getPlacement().getTagsCount()
                + config.getMirror().getSubjectTransformsCount();
        for (StreamSource source : config.getSourcesList()) {
            elements += 1 + source.getSubjectTransformsCount();
        }
        long dots = config.getSubjectsList().stream()
                .flatMapToInt(String::chars)
                .filter(c -> c == '.')
                .count();
        return STREAM_BYTES
                + REMOTE_ORIGIN_BYTES
                        * StreamSources.of(config).stream()
                                .filter(StreamSources::isRemote)
                                .count()
                + CONFIG_ELEMENT_BYTES * elements
                + SUBJECT_TOKEN_BYTES * dots
                + (long) CONFIG_COPIES * config.getSerializedSize();
    }

    /** @param formerInboxBytes the sum of {@link #ofFormerInbox}; one is prepaid */
    public static long ofConsumer(String clientId, String durableName, String queueGroup, long formerInboxBytes) {
        long prepaid = FORMER_INBOX_BYTES + ASCII_CHAR_BYTES * FORMER_INBOX_CHARS_PREPAID;
        return CONSUMER_BYTES
                + ofText(clientId)
                + ofText(durableName)
                + ofText(queueGroup)
                + Math.max(formerInboxBytes, prepaid);
    }

    public static long ofFormerInbox(String ackInbox) {
        return FORMER_INBOX_BYTES + ofText(ackInbox);
    }

    public static long ofSubscription(String clientId, String inbox, String ackInbox, String user) {
        long names = ofText(clientId) + ofText(inbox) + ofText(ackInbox) + ofText(user);
        return SUBSCRIPTION_BYTES + Math.max(names, ASCII_CHAR_BYTES * SUBSCRIPTION_CHARS_PREPAID);
    }

    /** @param parts how many filters, metadata entries and backoff steps the configuration has */
    public static long ofJetStreamMember(String name, String user, int configBytes, int parts) {
        return JETSTREAM_MEMBER_BYTES
                + 2 * ofText(name)
                + ofText(user)
                + (long) OTHER_CHAR_BYTES * configBytes
                + (long) CONSUMER_PART_BYTES * parts;
    }

    /** Of a stored message whose data is in chunks. */
    public static long ofLargeMessage(String user) {
        return LARGE_MESSAGE_BYTES + ofText(user);
    }

    /** Of the pending messages of a consumer that is not compact. */
    public static long ofPendingRanges(int ranges) {
        return (long) PENDING_RANGE_BYTES * ranges;
    }

    /** An upper bound for pending ranges of any consumer, and the cost of other objects that count as ranges. */
    public static long ofRanges(int ranges) {
        return (long) RANGE_BYTES * ranges;
    }

    /** @param weight 1 for each range of one message, and 2 for each longer range */
    static long ofCompactRanges(int weight) {
        return (long) COMPACT_BYTES * weight + (long) DECODED_BYTES * Math.min(weight, DECODED_WEIGHT_MAX);
    }

    /** A list of sequences in a row, with its copies in the model and on the leader. */
    public static long ofSequences(int sequences) {
        return 4L * Long.BYTES * sequences;
    }

    public static long ofDeadLetters(DeadLetterStatsRecord stats) {
        long bytes = ofText(stats.getChannel()) + ofText(stats.getSubject());
        for (int i = 0; i < stats.getReopenedCount(); i++) {
            bytes += ofSequences(stats.getReopened(i).getSequencesCount());
        }
        for (int i = 0; i < stats.getReferencesCount(); i++) {
            bytes += ofRanges(1) + ofText(stats.getReferences(i).getKey());
        }
        return bytes;
    }

    public static long ofText(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > Byte.MAX_VALUE) {
                return (long) OTHER_CHAR_BYTES * text.length();
            }
        }
        return (long) ASCII_CHAR_BYTES * text.length();
    }
}
