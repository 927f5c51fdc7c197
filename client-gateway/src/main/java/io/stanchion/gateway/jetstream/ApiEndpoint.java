package io.stanchion.gateway.jetstream;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ApiError;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The subjects of the API that are answered with JSON. */
enum ApiEndpoint {
    ACCOUNT_INFO("INFO", 0, "account_info"),
    STREAM_CREATE("STREAM.CREATE", 1, "stream_create"),
    STREAM_UPDATE("STREAM.UPDATE", 1, "stream_update"),
    STREAM_INFO("STREAM.INFO", 1, "stream_info"),
    STREAM_NAMES("STREAM.NAMES", 0, "stream_names"),
    STREAM_LIST("STREAM.LIST", 0, "stream_list"),
    STREAM_DELETE("STREAM.DELETE", 1, "stream_delete"),
    STREAM_PURGE("STREAM.PURGE", 1, "stream_purge"),
    STREAM_SNAPSHOT("STREAM.SNAPSHOT", 1, "stream_snapshot"),
    STREAM_RESTORE("STREAM.RESTORE", 1, "stream_restore"),
    STREAM_STEP_DOWN("STREAM.LEADER.STEPDOWN", 1, "stream_leader_stepdown"),
    MESSAGE_GET("STREAM.MSG.GET", 1, "stream_msg_get"),
    MESSAGE_DELETE("STREAM.MSG.DELETE", 1, "stream_msg_delete"),
    /** The stream may be followed by a consumer and its filter. */
    CONSUMER_CREATE("CONSUMER.CREATE", 1, "consumer_create"),
    DURABLE_CREATE("CONSUMER.DURABLE.CREATE", 2, "consumer_create"),
    CONSUMER_INFO("CONSUMER.INFO", 2, "consumer_info"),
    CONSUMER_NAMES("CONSUMER.NAMES", 1, "consumer_names"),
    CONSUMER_LIST("CONSUMER.LIST", 1, "consumer_list"),
    CONSUMER_DELETE("CONSUMER.DELETE", 2, "consumer_delete"),
    CONSUMER_PAUSE("CONSUMER.PAUSE", 2, "consumer_pause"),
    CONSUMER_UNPIN("CONSUMER.UNPIN", 2, "consumer_unpin"),
    CONSUMER_RESET("CONSUMER.RESET", 2, "consumer_reset"),
    CONSUMER_STEP_DOWN("CONSUMER.LEADER.STEPDOWN", 2, "consumer_leader_stepdown"),

    // These are always refused.
    STREAM_PEER_REMOVE("STREAM.PEER.REMOVE", 1, "stream_remove_peer"),
    STREAM_PEER_EVACUATE("STREAM.PEER.EVACUATE", 1, "stream_evacuate_peer"),
    STREAM_CANCEL_MOVE("STREAM.CANCEL_MOVE", 1, "stream_cancel_move"),
    CONSUMER_PEER_REMOVE("CONSUMER.PEER.REMOVE", 2, "consumer_remove_peer"),
    CONSUMER_PEER_EVACUATE("CONSUMER.PEER.EVACUATE", 2, "consumer_evacuate_peer"),
    // These too. nats-server takes them only in the system account.
    ACCOUNT_PURGE("ACCOUNT.PURGE", 1, "account_purge"),
    ACCOUNT_STREAM_MOVE("ACCOUNT.STREAM.MOVE", 2, "stream_update"),
    ACCOUNT_STREAM_CANCEL_MOVE("ACCOUNT.STREAM.CANCEL_MOVE", 2, "stream_update"),
    META_RESCUE("META.RESCUE", 0, "meta_rescue"),
    SERVER_EVACUATE("SERVER.EVACUATE", 0, "meta_server_evacuate"),
    META_STEP_DOWN("META.LEADER.STEPDOWN", 0, "meta_leader_stepdown"),
    SERVER_REMOVE("SERVER.REMOVE", 0, "meta_server_remove");

    /** The stream, the consumer, and the filter with all its tokens. */
    private static final int ARGUMENTS_MAX = 3;

    private static final List<ApiEndpoint> ALL = List.of(values());

    private final String path;
    private final int arguments;
    private final String type;

    /** @param arguments the names in the subject after the path of the endpoint */
    record Match(ApiEndpoint endpoint, List<String> arguments) {
        /** Without a domain. */
        String subject() {
            return ApiDispatcher.PREFIX
                    + endpoint.path
                    + (arguments.isEmpty() ? "" : "." + String.join(".", arguments));
        }
    }

    ApiEndpoint(String path, int arguments, String response) {
        this.path = path;
        this.arguments = arguments;
        this.type = "io.nats.jetstream.api.v1." + response + "_response";
    }

    /** @param subject without the prefix of the API */
    static @Nullable Match find(String subject) {
        for (ApiEndpoint endpoint : ALL) {
            int end = endpoint.path.length();
            if (subject.startsWith(endpoint.path) && (subject.length() == end || subject.charAt(end) == '.')) {
                List<String> found = subject.length() == end
                        ? List.of()
                        : List.of(subject.substring(end + 1).split("\\.", ARGUMENTS_MAX));
                boolean fits = found.size() == endpoint.arguments || (endpoint == CONSUMER_CREATE && !found.isEmpty());
                return fits ? new Match(endpoint, found) : null;
            }
        }
        return null;
    }

    /** The field {@code type} of the response. */
    String type() {
        return type;
    }

    /** The error with its remedy if the endpoint is always refused, and otherwise null. */
    @Nullable
    ApiError refusal() {
        String remedy = switch (this) {
            case STREAM_PEER_REMOVE,
                    STREAM_PEER_EVACUATE,
                    CONSUMER_PEER_REMOVE,
                    CONSUMER_PEER_EVACUATE,
                    SERVER_EVACUATE,
                    SERVER_REMOVE -> "every node stores every stream; remove a node with \"stanchion cluster remove\"";
            case STREAM_CANCEL_MOVE, ACCOUNT_STREAM_MOVE, ACCOUNT_STREAM_CANCEL_MOVE ->
                "every node stores every stream, so streams do not move";
            case ACCOUNT_PURGE -> "delete the streams of the account with \"stanchion delete-stream\"";
            case META_STEP_DOWN -> "change the leader with \"stanchion cluster transfer\"";
            case META_RESCUE ->
                "if a majority is lost, use \"stanchion backup\" on a running node, and \"stanchion restore\"";
            default -> null;
        };
        return remedy == null ? null : JetStreamError.CLUSTER_REQUEST_NOT_SUPPORTED.with(remedy);
    }

    /** The response to a failed request. Some responses keep their fixed fields then. */
    byte[] failure(ApiError error) {
        String fields = switch (this) {
            case STREAM_INFO, STREAM_NAMES, STREAM_LIST, CONSUMER_NAMES, CONSUMER_LIST ->
                ",\"total\":0,\"offset\":0,\"limit\":0";
            case STREAM_PURGE -> ",\"purged\":0";
            default -> "";
        };
        return ("{\"type\":\"" + type + "\",\"error\":" + ErrorJson.of(error).toJson() + fields + "}")
                .getBytes(StandardCharsets.UTF_8);
    }
}
