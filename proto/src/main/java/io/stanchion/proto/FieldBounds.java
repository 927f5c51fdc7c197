package io.stanchion.proto;

import static java.util.Map.entry;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The maximum size of each field of one message type, for commands and their replies. Apply keeps names and configurations, and repeats them in rows
 * and replies. Without a bound, one large value would make each later small request expensive. Immutable once the class is initialized.
 *
 * <p>The check reads the serialized form and skips the values, so it needs neither reflection nor a copy.
 */
public final class FieldBounds {
    /** For each string that is not {@link #LISTED}. A name of NATS Streaming may have 1024 characters of three bytes, after its account. */
    static final int STRING_BYTES_MAX = 4 << 10;

    /** The size of a log entry. Only for messages and lists of work, which no later command repeats in a row or a reply. */
    private static final int BULK = 4 << 20;

    /** The 64 KB of subjects that the JetStream API allows, with their framing. */
    private static final int SUBJECTS = 72 << 10;

    /** The 128 KB that nats-server allows, with the framing of 10 000 entries. */
    private static final int METADATA = 192 << 10;

    private static final int SOURCES = 512 << 10;
    private static final int HEADER = 64 << 10;
    private static final int SHORT_LIST = 16 << 10;

    /** Each list and each field of bytes needs an entry. The bound of a list is for all its elements together. */
    static final Map<String, Integer> LISTED = Map.ofEntries(
            // Messages. A run has those of several clients, so a gateway must accept no message beyond these bounds.
            entry("AppendProto.publishers", BULK),
            entry("AppendProto.records", BULK),
            entry("ChunkProto.data", BULK),
            entry("CopyProto.sequences", BULK),
            entry("CopyProto.times_nanos", BULK),
            entry("PublishConditions.expected_last_message_id", HEADER),
            entry("PublishConditions.message_id", BULK),
            entry("PublishProto.conditions", BULK),
            entry("PublishProto.records", BULK),
            entry("PublisherProto.conn_id", STRING_BYTES_MAX),
            entry("ScheduleStepProto.advances", BULK),
            entry("TimerConditions.cancelled_schedule", HEADER),
            // Sessions
            entry("OpenSessionProto.conn_id", STRING_BYTES_MAX),
            entry("OpenSessionProto.inbox_prefixes", STRING_BYTES_MAX),
            entry("PingSessionProto.conn_id", STRING_BYTES_MAX),
            // Configurations. MQTT puts a client ID into the description, and a topic into the filter.
            entry("ConsumerConfig.backoff_nanos", SHORT_LIST),
            entry("ConsumerConfig.description", 64 << 10),
            entry("ConsumerConfig.filter_subject", SUBJECTS),
            entry("ConsumerConfig.filter_subjects", SUBJECTS),
            entry("ConsumerConfig.metadata", METADATA),
            entry("ConsumerConfig.order_key", SHORT_LIST),
            entry("ConsumerConfig.priority_groups", SHORT_LIST),
            entry("MetadataEntry.key", 128 << 10),
            entry("MetadataEntry.value", 128 << 10),
            entry("Placement.tags", SHORT_LIST),
            entry("StreamConfig.metadata", METADATA),
            entry("StreamConfig.sources", SOURCES),
            entry("StreamConfig.subjects", SUBJECTS),
            entry("StreamSource.subject_transforms", SOURCES),
            // Progress and dead letters. The memory budget limits what apply keeps of them.
            entry("AckProto.ranges", BULK),
            entry("ConsumerProgress.changed", BULK),
            entry("ConsumerProgress.members", BULK),
            entry("ConsumerProgress.undelivered", BULK),
            entry("DeadLetterProto.record", BULK),
            entry("DeadLettersProto.letters", BULK),
            entry("DeliveryRoute.nodes", SHORT_LIST),
            entry("DeliveryRoute.runs", BULK),
            entry("JetStreamProgress.acknowledged", BULK),
            entry("JetStreamProgress.exhausted", BULK),
            entry("JetStreamProgress.routes", BULK),
            entry("JetStreamProgress.unsent", BULK),
            entry("MemberProgress.pending", BULK),
            entry("ReportProgressProto.consumers", BULK),
            entry("ResendProto.letters", BULK),
            entry("ResentLetter.record", BULK),
            entry("ResentLetter.subject", BULK),
            // Restores and imports, see also LoadLimits
            entry("ExportedConsumer.exhausted", BULK),
            entry("ExportedConsumer.pending", BULK),
            entry("Finish.positions", BULK),
            entry("ImportDurableProto.pending", BULK),
            entry("ImportMessagesProto.records", BULK),
            entry("ImportMessagesProto.timestamps", BULK),
            entry("Messages.positions", BULK),
            entry("Messages.sequences", BULK),
            entry("Messages.times_nanos", BULK),
            entry("Removal.bounds", BULK),
            // From nodes and their configuration files. No client chooses these values.
            entry("CompareDigestsProto.members", SHORT_LIST),
            entry("DigestProto.tables", SHORT_LIST),
            entry("JetStreamAccountLimits.tiers", BULK),
            entry("JetStreamSettings.accounts", BULK),
            entry("JetStreamSettings.expose", BULK),
            entry("ReleaseObjectsProto.objects", BULK),
            entry("SettingsProto.channel_limits", BULK),
            // Replies. The long lists have at most one short element for each message of their command.
            entry("ApiError.argument", SHORT_LIST),
            entry("AppendReply.refused", BULK),
            entry("DeadLettersReply.letters", BULK),
            entry("MoveReply.client_ids", SHORT_LIST),
            entry("Refusal.arguments", SHORT_LIST),
            entry("RemovalReply.client_ids", SHORT_LIST),
            entry("ResendReply.missing", SHORT_LIST),
            entry("StreamReply.counter_values", BULK),
            entry("StreamReply.exceptions", BULK),
            entry("StreamState.deleted", 0),
            entry("StreamState.subjects", 0));

    private static final Map<Descriptor, FieldBounds> BY_TYPE = new HashMap<>();

    public static final FieldBounds ENTRY = of(Batch.getDescriptor());
    public static final FieldBounds COMMAND = of(CommandProto.getDescriptor());
    public static final FieldBounds REPLY = of(ReplyProto.getDescriptor());

    /** By field number. */
    private final @Nullable Field[] fields;

    /** @param content null unless the field is a message */
    private record Field(
            String name, int bytesMax, @Nullable FieldBounds content) {}

    private FieldBounds(Descriptor type) {
        fields = new Field
                [1
                        + type.getFields().stream()
                                .mapToInt(FieldDescriptor::getNumber)
                                .max()
                                .orElse(0)];
    }

    private static FieldBounds of(Descriptor type) {
        FieldBounds bounds = BY_TYPE.get(type);
        if (bounds == null) {
            bounds = new FieldBounds(type);
            BY_TYPE.put(type, bounds); // before the fields, because a type can contain itself
            for (FieldDescriptor field : type.getFields()) {
                boolean isMessage = field.getType() == FieldDescriptor.Type.MESSAGE;
                bounds.fields[field.getNumber()] =
                        new Field(field.getName(), bytesMaxOf(field), isMessage ? of(field.getMessageType()) : null);
            }
        }
        return bounds;
    }

    /** {@code Integer.MAX_VALUE} if the field has no bound of its own. */
    static int bytesMaxOf(FieldDescriptor field) {
        boolean isString = field.getType() == FieldDescriptor.Type.STRING && !field.isRepeated();
        return LISTED.getOrDefault(nameOf(field), isString ? STRING_BYTES_MAX : Integer.MAX_VALUE);
    }

    static String nameOf(FieldDescriptor field) {
        return field.getContainingType().getName() + "." + field.getName();
    }

    /**
     * Names the first field that is too large; empty if there is none.
     *
     * @param message can be parsed as this type
     */
    public String check(ByteString message) {
        try {
            return check(message.newCodedInput());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The elements of a list are adjacent. The framing between them counts, so that empty elements are bounded too. */
    private String check(CodedInputStream in) throws IOException {
        int previousTag = 0;
        int start = 0;
        for (int tag = in.readTag(); tag != 0; previousTag = tag, tag = in.readTag()) {
            int number = WireFormat.getTagFieldNumber(tag);
            Field field = number < fields.length ? fields[number] : null;
            if (field == null || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                in.skipField(tag);
                continue;
            }
            int length = in.readRawVarint32();
            start = tag == previousTag ? start : in.getTotalBytesRead();
            if (in.getTotalBytesRead() + length - start > field.bytesMax) {
                return field.name + " is too long, maximum allowed is " + field.bytesMax + " bytes";
            } else if (field.content == null) {
                in.skipRawBytes(length);
            } else {
                int outerLimit = in.pushLimit(length);
                String problem = field.content.check(in);
                if (!problem.isEmpty()) {
                    return field.name + "." + problem;
                }
                in.popLimit(outerLimit);
            }
        }
        return "";
    }
}
