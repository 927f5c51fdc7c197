package io.stanchion.node.server.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.jetstream.JetStreamAdminClient;
import io.stanchion.gateway.jetstream.JetStreamService;
import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.gateway.service.MessageCounters;
import io.stanchion.node.admin.JetStreamView;
import io.stanchion.node.admin.JetStreamView.ApiRequests;
import io.stanchion.node.admin.StoredStream;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.jetstream.AccountUsage;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.StreamInfo;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.FilterMatches;
import io.stanchion.raftsm.model.WorkBudget;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import io.stanchion.raftsm.store.StreamDescriptor;
import io.stanchion.raftsm.store.StreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The view that operators have of JetStream at this node. Thread-safe.
 *
 * @param node null if JetStream is off; streams may be stored nevertheless
 */
public record NodeJetStreamView(
        StanchionStateMachine machine, @Nullable JetStreamNode node) implements JetStreamView {
    @Override
    public String domain() {
        return node == null ? "" : node.domain();
    }

    @Override
    public JetStreamLimits limits() {
        return machine.view().settings().jetStream();
    }

    @Override
    public SortedMap<String, ApiRequests> accounts() {
        SortedMap<String, ApiRequests> accounts = new TreeMap<>();
        if (node != null) {
            node.services()
                    .forEach((account, service) ->
                            accounts.put(account, new ApiRequests(service.requests(), service.errors())));
        }
        return accounts;
    }

    @Override
    public AccountUsage usage(String account) {
        return isOpen() ? machine.streams().usage(account) : AccountUsage.getDefaultInstance();
    }

    /** False during the start, and while a checkpoint is being installed. */
    private boolean isOpen() {
        return !machine.view().settings().equals(ReplicatedSettings.NONE);
    }

    /** Waits for apply once for some hundred streams, not for each stream. */
    @Override
    public List<StoredStream> streams() {
        if (!isOpen()) {
            return List.of();
        }
        StreamReader reader = machine.streams();
        List<StoredStream> streams = new ArrayList<>();
        reader.all().stream()
                .collect(Collectors.groupingBy(StreamDescriptor::account))
                .forEach((account, entries) -> {
                    Map<String, Long> ids = entries.stream()
                            .collect(Collectors.toMap(entry -> entry.config().getName(), StreamDescriptor::id));
                    for (StreamInfo info :
                            reader.list(account, "", true, 0, Integer.MAX_VALUE).items()) {
                        Long id = ids.get(info.getConfig().getName());
                        if (id != null) { // otherwise it was created meanwhile
                            streams.add(stored(id, account, info));
                        }
                    }
                });
        return streams;
    }

    @Override
    public @Nullable StoredStream stream(String account, String name) {
        if (!isOpen()) {
            return null;
        }
        StreamDescriptor entry = machine.streams().find(account, name);
        StreamInfo info = machine.streams().info(account, name);
        return entry == null || info == null ? null : stored(entry.id(), account, info);
    }

    private StoredStream stored(long id, String account, StreamInfo info) {
        return new StoredStream(id, account, node == null ? info : node.copier().describe(account, info));
    }

    @Override
    public OptionalLong firstMatch(long streamId, SubjectFilter filter, long from) {
        OptionalLong found = machine.streams().read(streamId, content -> {
            FilterMatches matches = content.matches(filter, from, content.last(), 1, WorkBudget.step());
            if (matches.ranges().ranges() > 0) {
                return OptionalLong.of(matches.ranges().first(0));
            }
            return matches.scannedUntil() < content.last() ? OptionalLong.empty() : OptionalLong.of(0);
        });
        return found == null ? OptionalLong.empty() : found;
    }

    @Override
    public List<Long> sequences(long streamId, long from, int count) {
        return machine.streams().sequences(streamId, from, count);
    }

    @Override
    public FilterMatches matches(long streamId, SubjectFilter filter, long from, long to, int messagesMax) {
        return Objects.requireNonNullElse(
                machine.streams()
                        .read(streamId, content -> content.matches(filter, from, to, messagesMax, WorkBudget.step())),
                new FilterMatches(SequenceRanges.EMPTY, to));
    }

    @Override
    public long firstSince(long streamId, long timestampNanos) {
        return machine.streams().firstSince(streamId, timestampNanos);
    }

    @Override
    public long lastOf(long streamId, ByteString subject) {
        return Objects.requireNonNullElse(
                machine.streams()
                        .read(streamId, content -> content.lastOf(SubjectFilter.literal(subject), WorkBudget.step())),
                0L);
    }

    @Override
    public boolean forEachSubject(
            long streamId,
            SubjectFilter filter,
            ByteString after,
            BooleanSupplier isTimeOver,
            BiPredicate<ByteString, Long> visitor) {
        try {
            var unused = machine.streams().readSnapshot(streamId, content -> {
                content.forEachSubject(filter, after, WorkBudget.until(isTimeOver), visitor);
                return true;
            });
            return true;
        } catch (CancellationException e) {
            return false;
        }
    }

    @Override
    public Optional<JetStreamAdminClient> clientOf(String account) {
        return Optional.ofNullable(node == null ? null : node.services().get(account))
                .map(JetStreamService::newAdminClient);
    }

    @Override
    public ClusterInfo cluster() {
        return node == null ? ClusterInfo.getDefaultInstance() : node.cluster();
    }

    @Override
    public LeaderRpcClient leader() {
        return node == null
                ? (request, isAwaited, onReply) -> onReply.accept(LeaderReply.newBuilder()
                        .setFailure(LeaderReply.Failure.UNAVAILABLE)
                        .build())
                : node.calls();
    }

    @Override
    public MessageCounters traffic() {
        return node == null ? new MessageCounters() : node.traffic();
    }
}
