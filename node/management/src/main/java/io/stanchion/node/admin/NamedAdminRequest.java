package io.stanchion.node.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The admin requests under their command-line names, with parameters as text. The names of the parameters and of the parts of an answer are
 * those of the fields in {@code admin.proto}.
 */
public enum NamedAdminRequest {
    CLUSTER(Kind.QUERY, "cluster", "nodes", List.of(), List.of("cluster_id", "leader", "nodes")),
    OVERVIEW(
            Kind.QUERY,
            "overview",
            "overview",
            List.of(),
            List.of("totals", "consumers", "stream_consumers", "jetstream", "unfinished")),
    HISTORY(Kind.QUERY, "history", "history", List.of(), List.of("step_millis", "samples")),
    MQTT_SESSIONS(
            Kind.READ_MESSAGES,
            "mqtt-sessions",
            "mqtt_sessions",
            List.of(),
            List.of("mqtt_sessions", "total", "left_out")),
    CHANNELS(Kind.QUERY, "channels", "channels", List.of(), List.of("channels", "patterns", "total", "left_out")),
    DURABLES(Kind.QUERY, "durables", "consumers", List.of(), List.of("consumers", "total", "left_out")),
    CLIENTS(Kind.QUERY, "clients", "clients", List.of(), List.of("clients", "total", "left_out")),
    STREAMS(Kind.QUERY, "streams", "streams", List.of(), List.of("streams", "total", "left_out", "jetstream")),
    CONSUMERS(Kind.QUERY, "consumers", "stream_consumers", List.of(), List.of("stream_consumers", "left_out")),
    EXPLAIN(Kind.QUERY, "explain", "explain", List.of("channel"), List.of()),
    PEEK(Kind.READ_MESSAGES, "peek", "peek", List.of("channel"), List.of("messages", "last_sequence", "channel_id")),
    ALL_CONSUMERS(Kind.QUERY, "all-consumers", "all_consumers", List.of(), List.of("rows", "total", "unfinished")),
    SEARCH(
            Kind.READ_MESSAGES,
            "search",
            "search",
            List.of(),
            List.of("messages", "next_sequence", "last_sequence", "channel_id")),
    KEYS(Kind.READ_MESSAGES, "keys", "keys", List.of("stream"), List.of("keys", "next_key", "unfinished")),
    STREAM_CONFIG(Kind.READ_MESSAGES, "stream-config", "stream_config", List.of("stream"), List.of("config")),
    PUBLISH(Kind.CHANGE, "publish", "publish", List.of("channel"), List.of()),
    CREATE_CHANNEL(Kind.CHANGE, "create-channel", "create_channel", List.of("channel"), List.of()),
    LIMIT_CHANNEL(Kind.CHANGE, "limit-channel", "limit_channel", List.of("channel"), List.of()),
    PURGE(Kind.CHANGE, "purge", "purge", List.of("channel"), List.of("unfinished", "last_sequence", "channel_id")),
    DELETE_CHANNEL(Kind.CHANGE, "delete-channel", "delete_channel", List.of("channel"), List.of()),
    CONVERT_CHANNEL(Kind.CHANGE, "convert-channel", "convert_channel", List.of("channel"), List.of("unfinished")),
    MOVE_DURABLE(Kind.CHANGE, "move-durable", "move_durable", List.of("channel", "name"), List.of()),
    DELETE_DURABLE(Kind.CHANGE, "delete-durable", "delete_durable", List.of("channel", "name"), List.of()),
    PURGE_STREAM(Kind.CHANGE, "purge-stream", "purge_stream", List.of("stream"), List.of("unfinished")),
    DELETE_STREAM(Kind.CHANGE, "delete-stream", "delete_stream", List.of("stream"), List.of()),
    DELETE_CONSUMER(Kind.CHANGE, "delete-consumer", "delete_consumer", List.of("stream", "name"), List.of()),
    LIMIT_STREAM(Kind.CHANGE, "limit-stream", "limit_stream", List.of("stream"), List.of()),
    MOVE_CONSUMER(Kind.CHANGE, "move-consumer", "move_consumer", List.of("stream", "name"), List.of()),
    PAUSE_CONSUMER(Kind.CHANGE, "pause-consumer", "pause_consumer", List.of("stream", "name", "for_millis"), List.of()),
    SKIP_CONSUMER(Kind.CHANGE, "skip-consumer", "skip_consumer", List.of("stream", "name", "sequence"), List.of()),
    PAUSE_DURABLE(Kind.CHANGE, "pause-durable", "pause_durable", List.of("channel", "name"), List.of()),
    SKIP_DURABLE(Kind.CHANGE, "skip-durable", "skip_durable", List.of("channel", "name", "sequence"), List.of()),
    RESEND(
            Kind.CHANGE,
            "resend",
            "resend",
            List.of("name"),
            List.of("left_out", "unfinished", "next_sequence", "last_sequence")),
    CREATE_STREAM(Kind.CHANGE, "create-stream", "create_stream", List.of("config"), List.of()),
    EDIT_STREAM(Kind.CHANGE, "edit-stream", "edit_stream", List.of("stream"), List.of()),
    PUBLISH_STREAM(Kind.CHANGE, "publish-stream", "publish_stream", List.of("stream", "subject"), List.of()),
    DISCONNECT(Kind.CHANGE, "disconnect", "disconnect", List.of("client_id"), List.of());

    private final Kind kind;
    private final String word;
    private final FieldDescriptor field;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> required;

    @SuppressWarnings("ImmutableEnumChecker") // as above
    private final List<String> answer;

    /** What a request does. */
    public enum Kind {
        /** The request reads names and statistics. */
        QUERY,
        /** The request reads message contents, or other data that only operators may see. */
        READ_MESSAGES,
        CHANGE
    }

    /** Parameters that cannot be understood, in a sentence for the caller. */
    public static final class BadParameterException extends IOException {
        private static final long serialVersionUID = 1;

        BadParameterException(String reason) {
            super(reason);
        }
    }

    /**
     * @param word the name of the request
     * @param field the field of {@link AdminRequest}
     * @param answer fields of {@link AdminReply} that answer it
     */
    NamedAdminRequest(Kind kind, String word, String field, List<String> required, List<String> answer) {
        this.kind = kind;
        this.word = word;
        this.field = AdminRequest.getDescriptor().findFieldByName(field);
        this.required = required;
        this.answer = answer;
    }

    public static Optional<NamedAdminRequest> of(String word) {
        return Arrays.stream(values()).filter(each -> each.word.equals(word)).findFirst();
    }

    public Kind kind() {
        return kind;
    }

    public String word() {
        return word;
    }

    public List<String> parameters() {
        return field.getMessageType().getFields().stream()
                .map(FieldDescriptor::getName)
                .toList();
    }

    /** Reads the request with these parameters; each may have several values. */
    public AdminRequest.Builder with(Map<String, List<String>> parameters) throws BadParameterException {
        for (String name : required) {
            if (parameters.getOrDefault(name, List.of("")).equals(List.of(""))) {
                throw new BadParameterException(word + " needs the parameter " + name);
            }
        }
        AdminRequest.Builder request = AdminRequest.newBuilder();
        Message.Builder asked = request.newBuilderForField(field);
        for (Map.Entry<String, List<String>> parameter : parameters.entrySet()) {
            set(asked, parameter.getKey(), parameter.getValue());
        }
        return request.setField(field, asked.build());
    }

    private void set(Message.Builder asked, String name, List<String> values) throws BadParameterException {
        FieldDescriptor parameter = field.getMessageType().findFieldByName(name);
        if (parameter == null) {
            List<String> known = parameters();
            throw new BadParameterException(word + " has no parameter \"" + name + "\""
                    + HumanFormat.didYouMean(
                            name, known, known.isEmpty() ? "" : "; it has " + HumanFormat.list(known)));
        } else if (parameter.isRepeated()) {
            for (String value : values) {
                asked.addRepeatedField(parameter, read(parameter, value));
            }
        } else if (values.size() == 1) {
            asked.setField(parameter, read(parameter, values.get(0)));
        } else {
            throw new BadParameterException(name + " takes one value");
        }
    }

    private static Object read(FieldDescriptor parameter, String value) throws BadParameterException {
        try {
            return switch (parameter.getJavaType()) {
                case STRING -> value;
                case LONG -> Long.parseLong(value.replaceFirst("^-", "x"));
                case INT -> Integer.parseInt(value.replaceFirst("^-", "x"));
                case BOOLEAN -> readFlag(value);
                case BYTE_STRING -> ByteString.copyFrom(Base64.getDecoder().decode(value));
                default -> throw new IllegalStateException(parameter.getFullName());
            };
        } catch (IllegalArgumentException e) {
            String expected = switch (parameter.getJavaType()) {
                case BOOLEAN -> "true or false";
                case BYTE_STRING -> "Base64";
                default -> "a number that is not negative";
            };
            throw new BadParameterException(parameter.getName() + " must be " + expected);
        }
    }

    private static boolean readFlag(String value) {
        if (!value.equals("true") && !value.equals("false")) {
            throw new IllegalArgumentException(value);
        }
        return value.equals("true");
    }

    /** The answer as JSON, with the sentences that belong to it and the node that answered. */
    public String answer(AdminReply reply) throws IOException {
        return ReplyJson.of(
                reply,
                Stream.concat(answer.stream(), Stream.of("paragraphs", "node_id"))
                        .collect(Collectors.toList()));
    }
}
