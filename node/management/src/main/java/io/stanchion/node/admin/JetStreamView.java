package io.stanchion.node.admin;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.jetstream.JetStreamAdminClient;
import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.gateway.service.MessageCounters;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.jetstream.AccountUsage;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.raftsm.model.FilterMatches;
import io.stanchion.raftsm.model.StreamContent;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** What administration and monitoring can read of JetStream at a node. Thread-safe. The methods that read streams may wait for the disk. */
public interface JetStreamView {
    /** The requests to the API that this node has answered since its start. */
    record ApiRequests(long total, long errors) {
        public static final ApiRequests NONE = new ApiRequests(0, 0);

        public ApiRequests plus(ApiRequests other) {
            return new ApiRequests(total + other.total, errors + other.errors);
        }
    }

    /** The domain in the configuration of this node; empty for none. Does not block. */
    String domain();

    /** The limits in force. They come from the leader. */
    JetStreamLimits limits();

    /** The accounts in which this node serves JetStream, by name. */
    SortedMap<String, ApiRequests> accounts();

    AccountUsage usage(String account);

    /** The streams of this node's replica, in any order. */
    List<StoredStream> streams();

    @Nullable
    StoredStream stream(String account, String name);

    /** The first stored message from a sequence on that matches the filter; 0 if there is none. Empty if the search would take long. */
    OptionalLong firstMatch(long streamId, SubjectFilter filter, long from);

    /**
     * The sequences of up to {@code count} stored messages, in ascending order.
     *
     * @param from 0 for the newest messages
     */
    List<Long> sequences(long streamId, long from, int count);

    /** The first stored messages in {@code from..to} that match, as far as one short step finds them. */
    FilterMatches matches(long streamId, SubjectFilter filter, long from, long to, int messagesMax);

    /** The first sequence with this timestamp or a later one; after the last sequence if there is none. */
    long firstSince(long streamId, long timestampNanos);

    /** The last message with exactly this subject; 0 if there is none. */
    long lastOf(long streamId, ByteString subject);

    /** As {@link StreamContent#forEachSubject}, while apply continues. Returns false if the time was over before the end. */
    boolean forEachSubject(
            long streamId,
            SubjectFilter filter,
            ByteString after,
            BooleanSupplier isTimeOver,
            BiPredicate<ByteString, Long> visitor);

    /** Empty unless this node serves JetStream in the account. */
    Optional<JetStreamAdminClient> clientOf(String account);

    /** Only the leader knows the state of the other members. */
    ClusterInfo cluster();

    LeaderRpcClient leader();

    MessageCounters traffic();
}
