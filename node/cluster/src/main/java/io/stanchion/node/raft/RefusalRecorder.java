package io.stanchion.node.raft;

import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.RefusedRecord;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.stream.UnstoredRecords;

/** Records the limits behind the refusals that this node's proposals get. So apply records nothing, and only one node counts a refusal. Thread-safe. */
public record RefusalRecorder(LimitCounters counters) {
    private static final String FORMAT = "refused a request: {} account={}";

    /** Skips dead letters: one command has those of several accounts, so the leader records each. */
    void onReply(String account, ReplyProto reply) {
        if (reply.hasRefusal()) {
            onRefusal(account, reply.getRefusal());
        } else if (reply.getStream().hasError()) {
            onError(account, reply.getStream().getError(), 1);
        } else if (reply.hasStream()) {
            for (UnstoredRecords records : reply.getStream().getExceptionsList()) {
                onError(account, records.getError(), records.getCount());
            }
        } else if (reply.getConsumer().hasError() && !reply.getConsumer().getNeedsFullOverlapCheck()) {
            onError(account, reply.getConsumer().getError(), 1);
        } else if (reply.getConsumer().getLoweredMaxAckPending() > 0) {
            counters.record(
                    Limit.JETSTREAM_QUOTA,
                    "lowered the unlimited max_ack_pending of a consumer to {}; raise the limit of the account or the server if it needs more account={}",
                    reply.getConsumer().getLoweredMaxAckPending(),
                    account);
        } else if (reply.getResend().hasError()) {
            onError(account, reply.getResend().getError(), 1);
        } else {
            for (RefusedRecord record : reply.getAppend().getRefusedList()) {
                onRefusal(account, record.getRefusal());
            }
        }
    }

    public void onRefusal(String account, Refusal refusal) {
        Limit limit = switch (refusal.getCode()) {
            case OVERLOADED -> Limit.LOG_OVERLOAD;
            case NO_LEADER -> Limit.LEADER_WAIT;
            case INVALID_COMMAND -> Limit.INVALID_COMMAND;
            case MARKED_BY_OPERATOR -> Limit.MARKED_COMMAND;
            case DISK_FULL -> Limit.DISK_FREE_MIN;
            case MEMORY_LIMIT -> Limit.MAX_MEMORY;
            case TOO_MANY_CHANNELS -> Limit.MAX_CHANNELS;
            case TOO_MANY_SUBSCRIPTIONS -> Limit.MAX_SUBS;
            case TOO_MANY_SESSIONS, TOO_MANY_SESSIONS_OF_SOURCE -> Limit.STREAMING_SESSIONS;
            default -> null;
        };
        if (limit != null) {
            counters.record(limit, FORMAT, StanErrors.of(refusal), account);
        }
    }

    public void onError(String account, ApiError error, int count) {
        Limit limit = switch (JetStreamError.of(error)) {
            case ACCOUNT_RESOURCES_EXCEEDED,
                    INSUFFICIENT_RESOURCES,
                    INSUFFICIENT_MEMORY,
                    INSUFFICIENT_STORAGE,
                    MAX_STREAM_BYTES_EXCEEDED,
                    TOO_MANY_STREAMS,
                    TOO_MANY_CONSUMERS -> Limit.JETSTREAM_QUOTA;
            case MAX_MESSAGES_EXCEEDED, MAX_BYTES_EXCEEDED, MAX_MESSAGES_PER_SUBJECT_EXCEEDED -> Limit.STREAM_FULL;
            case RESOURCES_EXHAUSTED -> Limit.MAX_MEMORY;
            case COUNTER_OVERLOADED, CONFIG_WORK_EXCEEDED, CONSUMER_WORK_EXCEEDED, STORE_WORK_EXCEEDED ->
                Limit.APPLY_WORK;
            default -> null;
        };
        if (limit != null) {
            counters.record(limit, count, FORMAT, JetStreamError.describe(error), account);
        }
    }
}
