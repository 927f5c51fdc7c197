package io.stanchion.node.admin;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.jetstream.JetStreamAdminClient;
import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.gateway.service.MessageCounters;
import io.stanchion.node.admin.JetStreamView.ApiRequests;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.AccountUsage;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.ReplicaInfo;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamInfo;
import io.stanchion.proto.jetstream.StreamState;
import io.stanchion.proto.mqtt.SessionRecord;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.FilterMatches;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Streams and consumers in memory, and a leader that answers at once with pages of two consumers. Every message is a minute old. */
public final class StoredStreams implements JetStreamView {
    public static final long NOW_NANOS = TimeUnit.DAYS.toNanos(20_000);

    private final List<StoredStream> streams = new ArrayList<>();
    private final List<StreamConsumerSnapshot> consumers = new ArrayList<>();
    private String ignoredAccount = "";
    private boolean hasLeader = true;
    private boolean hasMatches = true;

    /** Adds a stream on {@code orders.>} with five messages of 100 bytes. */
    public StoredStream add(String account, String name, ConsumerInfo.Builder... itsConsumers) {
        StreamInfo.Builder info = StreamInfo.newBuilder()
                .setConfig(StreamConfig.newBuilder()
                        .setName(name)
                        .addSubjects("orders.>")
                        .setMaxMsgs(10)
                        .setDuplicateWindowNanos(TimeUnit.MINUTES.toNanos(2))
                        .setDiscard(StreamConfig.Discard.NEW))
                .setState(StreamState.newBuilder()
                        .setMessages(5)
                        .setBytes(500)
                        .setFirstSeq(1)
                        .setLastSeq(5)
                        .setConsumerCount(itsConsumers.length));
        StoredStream stream = new StoredStream(streams.size() + 1L, account, info.build());
        streams.add(stream);
        for (ConsumerInfo.Builder consumer : itsConsumers) {
            consumers.add(
                    new StreamConsumerSnapshot(stream, consumer.setStream(name).build()));
        }
        return stream;
    }

    /** A durable pull consumer that has never delivered anything. */
    public static ConsumerInfo.Builder durable(String name) {
        return ConsumerInfo.newBuilder()
                .setName(name)
                .setConfig(ConsumerConfig.newBuilder().setDurableName(name));
    }

    public void loseLeader() {
        hasLeader = false;
    }

    /** The leader never answers for this account. */
    void ignore(String account) {
        ignoredAccount = account;
    }

    void matchNothing() {
        hasMatches = false;
    }

    public StreamInventory inventory() {
        long storedNanos = NOW_NANOS - TimeUnit.MINUTES.toNanos(1);
        return new StreamInventory(
                this, (id, first, last, sink) -> sink.onMessage(first, storedNanos, ByteString.EMPTY), () -> NOW_NANOS);
    }

    @Override
    public String domain() {
        return "hub";
    }

    @Override
    public JetStreamLimits limits() {
        return new JetStreamLimits(JetStreamSettings.newBuilder()
                .setEnabled(true)
                .setMaxStorageBytes(9_000)
                .build());
    }

    @Override
    public SortedMap<String, ApiRequests> accounts() {
        SortedMap<String, ApiRequests> accounts = new TreeMap<>();
        streams.forEach(stream -> accounts.put(stream.account(), new ApiRequests(7, 1)));
        return accounts;
    }

    @Override
    public AccountUsage usage(String account) {
        long count = streams.stream()
                .filter(stream -> stream.account().equals(account))
                .count();
        return AccountUsage.newBuilder().setStorage(500 * count).build();
    }

    @Override
    public List<StoredStream> streams() {
        return streams;
    }

    @Override
    public @Nullable StoredStream stream(String account, String name) {
        return streams.stream()
                .filter(stream -> stream.isCalled(account + "/" + name))
                .findAny()
                .orElse(null);
    }

    @Override
    public OptionalLong firstMatch(long streamId, SubjectFilter filter, long from) {
        return OptionalLong.of(hasMatches ? from : 0);
    }

    @Override
    public List<Long> sequences(long streamId, long from, int count) {
        return List.of();
    }

    @Override
    public FilterMatches matches(long streamId, SubjectFilter filter, long from, long to, int messagesMax) {
        return new FilterMatches(SequenceRanges.EMPTY, to);
    }

    @Override
    public long firstSince(long streamId, long timestampNanos) {
        return 1;
    }

    @Override
    public long lastOf(long streamId, ByteString subject) {
        return 0;
    }

    @Override
    public boolean forEachSubject(
            long streamId,
            SubjectFilter filter,
            ByteString after,
            BooleanSupplier isTimeOver,
            BiPredicate<ByteString, Long> visitor) {
        return true;
    }

    @Override
    public Optional<JetStreamAdminClient> clientOf(String account) {
        return Optional.empty();
    }

    @Override
    public ClusterInfo cluster() {
        return ClusterInfo.newBuilder()
                .setName("orders")
                .setLeader("A")
                .addReplicas(ReplicaInfo.newBuilder().setName("B"))
                .build();
    }

    @Override
    public LeaderRpcClient leader() {
        return (request, isAwaited, onReply) -> {
            if (!hasLeader) {
                onReply.accept(LeaderReply.newBuilder()
                        .setFailure(LeaderReply.Failure.UNAVAILABLE)
                        .build());
            } else if (!request.getAccount().equals(ignoredAccount)) {
                onReply.accept(answer(request));
            }
        };
    }

    @Override
    public MessageCounters traffic() {
        return new MessageCounters();
    }

    private LeaderReply answer(LeaderRequest request) {
        if (request.getRead().hasMessage()) {
            return sessionAt(request.getRead().getMessage().getSeq());
        }
        List<ConsumerInfo> all = consumers.stream()
                .filter(consumer -> consumer.stream()
                        .isCalled(request.getAccount() + "/" + request.getRead().getStream()))
                .map(StreamConsumerSnapshot::info)
                .toList();
        List<ConsumerInfo> page = all.stream()
                .skip(request.getRead().getConsumers().getOffset())
                .limit(Math.min(2, request.getRead().getConsumers().getLimit()))
                .toList();
        return LeaderReply.newBuilder()
                .setRead(QueryReply.newBuilder().setTotal(all.size()).addAllConsumers(page))
                .build();
    }

    /** Each message is an MQTT session, and counts as 4 MB. */
    private static LeaderReply sessionAt(long sequence) {
        LeaderReply.Builder reply = LeaderReply.newBuilder();
        reply.getReadBuilder()
                .getBatchBuilder()
                .setBytes(4 << 20)
                .addMessagesBuilder()
                .setSequence(sequence)
                .setSubject(ByteString.copyFromUtf8("$MQTT.sess.device" + sequence))
                .setData(SessionRecord.newBuilder().setId("s").build().toByteString());
        return reply.build();
    }
}
