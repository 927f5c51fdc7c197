package io.stanchion.node.calls;

import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.NumberedReply;
import io.stanchion.proto.jetstream.QueryReply;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * A request on the leader.
 *
 * @param gateway the node ID of its sender
 * @param replies the path to that node
 */
record ReceivedCall(String gateway, long number, LeaderRequest request, long sinceNanos, Replies replies) {

    /**
     * Thread-safe; no call blocks.
     *
     * @param hasRoom for more replies to an account
     * @param isQueued whether the reply to the query with this number waits for the gateway
     */
    record Replies(BiConsumer<LeaderRequest, NumberedReply> path, Predicate<String> hasRoom, LongPredicate isQueued) {}

    OpenQueries.Key key() {
        return new OpenQueries.Key(gateway, number);
    }

    boolean hasRoomForReply() {
        return replies.hasRoom.test(request.getAccount());
    }

    void reply(LeaderReply reply) {
        NumberedReply.Builder numbered =
                NumberedReply.newBuilder().setNumber(number).setReply(reply);
        if (request.getConsumer().hasPull()) {
            numbered.setPullAccount(request.getAccount());
        }
        replies.path.accept(request, numbered.build());
    }

    void reply(QueryReply reply) {
        reply(LeaderReply.newBuilder().setRead(reply).build());
    }

    /** Makes the gateway send the request again. */
    void refuse() {
        replies.path.accept(
                request,
                NumberedReply.newBuilder().setNumber(number).setNotLeader(true).build());
    }
}
