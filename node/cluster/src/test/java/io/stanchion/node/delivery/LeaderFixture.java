package io.stanchion.node.delivery;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.RequestClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.limit.IsolatedFaults;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.SettingsProto;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.proto.peer.PrefetchFrame;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.delivery.Delivery;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.effect.Effect.MemberChanged;
import io.stanchion.raftsm.effect.Effect.MessagesChanged;
import io.stanchion.raftsm.store.MessageReader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A term that the test drives by hand: its time, its log, its store; on a real router. */
final class LeaderFixture implements ReplicatedLog, DeliveryGateways, MessageReader {
    static final long MILLI = 1_000_000L;
    static final long SECOND = 1_000 * MILLI;
    static final long TERM = 7;
    private static final long AWAKE_NANOS = 100 * MILLI;
    static final int INTERVAL_MILLIS = 30_000;
    static final int TIMEOUT_MILLIS = 10_000;
    static final int ELECTION_MILLIS = 300;
    static final long SLEEP_NANOS_MAX = 125 * MILLI;

    private final MemoryPlan memory = MemoryPlan.ofWholeHeap();
    final IsolatedFaults isolated = memory.limitCounters().faults();
    /** A read of one of these messages throws. Any other reason for a suspension fails the test. */
    final Set<Long> poisoned = new HashSet<>();

    final Router router = new Router();

    /** Of the account {@code BILLING}. */
    final Router other = new Router();

    final StanCounters counters = new StanCounters();
    final List<Runnable> requestTimers = new ArrayList<>();
    final List<CommandProto> proposed = new CopyOnWriteArrayList<>();
    final Queue<Consumer<ReplyProto>> unanswered = new ArrayDeque<>();
    final Map<Long, ByteString> records = new HashMap<>();
    final SlowDisk disk = new SlowDisk();
    final List<String> reads = new ArrayList<>();
    final List<Throwable> faults = new ArrayList<>();

    /** Calls with acks that the gateways may forget. */
    final List<Long> recorded = new ArrayList<>();

    /** The gateway that supports prefetching; null if none can. */
    @Nullable
    String prefetchNode;

    final List<PrefetchFrame> stocked = new ArrayList<>();

    /** The gateways that answer when the leader asks for acks, or sends a barrier. */
    Set<String> keepers = Set.of();

    Refusal.Code publishRefusal = Refusal.Code.NONE;

    /** Whether a majority answers this leader. */
    boolean isHeard = true;

    int flushes;
    long barrier;

    final LeaderTerm term;
    long timestampNanos = 1_700_000_000_000_000_123L;
    private int plantedFaults;
    private long suspendedMillis;
    private long nowNanos = 1_000_000_000_000_000_000L;

    LeaderFixture() {
        this(SettingsProto.newBuilder().setHeartbeatFailCount(10).build(), 100);
    }

    LeaderFixture(SettingsProto machine, int requestsMax) {
        term = new LeaderTerm(TERM, settings(machine), context(requestsMax));
    }

    LeaderSettings settings(SettingsProto machine) {
        return LeaderSettings.of(machine, INTERVAL_MILLIS, TIMEOUT_MILLIS, ELECTION_MILLIS);
    }

    private RequestClient newRequests(Router bus, int requestsMax) {
        return new RequestClient(
                bus,
                (delayMillis, task) -> {
                    requestTimers.add(task);
                    return () -> requestTimers.remove(task);
                },
                requestsMax);
    }

    LeaderContext context(int requestsMax) {
        RequestClient requests = newRequests(router, requestsMax);
        LeaderClocks clocks =
                new LeaderClocks(() -> nowNanos, () -> nowNanos, () -> nowNanos / MILLI + suspendedMillis);
        return new LeaderContext(
                new AccountBuses(
                        new AccountBuses.Path(router, requests),
                        account -> new AccountBuses.Path(other, newRequests(other, requestsMax))),
                this,
                this,
                () -> isHeard,
                this,
                counters,
                clocks,
                id -> "",
                (what, cause) -> faults.add(cause),
                memory);
    }

    long now() {
        return nowNanos;
    }

    /** Time passes, and the term does all there is to do. */
    void pass(long nanos) {
        long end = nowNanos + nanos;
        while (end - nowNanos > AWAKE_NANOS) {
            standStill(AWAKE_NANOS);
        }
        standStill(end - nowNanos);
    }

    /** Time passes, and the term does nothing until it is over. */
    void standStill(long nanos) {
        nowNanos += nanos;
        run();
    }

    /** Time passes, but not on the clock that measures intervals, and the term does nothing until it is over. */
    void suspend(long millis) {
        suspendedMillis += millis;
        run();
    }

    /** So much time passes in the middle of something. */
    void idle(long nanos) {
        nowNanos += nanos;
    }

    void run() {
        boolean busy = true;
        while (busy) {
            busy = term.runOnce();
        }
        assert isolated.suspendedConsumers() <= plantedFaults : isolated.warning();
    }

    /** Runs the term until other threads have done their part. */
    void runUntil(BooleanSupplier condition) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(TIMEOUT)
                .until(() -> {
                    run();
                    return condition.getAsBoolean();
                });
    }

    void perform(Effect... effects) {
        term.submit(List.of(effects));
        run();
    }

    /** Sends these as if the dispatchers had ordered it. */
    void deliver(Delivery... deliveries) {
        for (Delivery delivery : deliveries) {
            term.deliveries().deliver(delivery);
            term.deliveries().armTimer(delivery.subscription(), nowNanos + 30 * SECOND);
        }
        run();
    }

    /**
     * What the log says when a client subscribes to channel 9 and has its answer. It begins at the first message.
     *
     * @param last the newest message of the channel
     */
    static MemberChanged subscribed(long subscription, String inbox, long last) {
        return new MemberChanged(
                new ConsumerState(subscription, 9, "orders", 1, last, "", "", 0, 4_096),
                new MemberState(subscription, 1, inbox, "ack." + subscription, 10_000, 30 * SECOND, true, false, null));
    }

    /** The same for a durable that continues under another inbox. */
    static MemberChanged resumed(long subscription, String inbox, long last) {
        return new MemberChanged(
                new ConsumerState(subscription, 9, "orders", 1, last, "", "", 0, 4_096),
                new MemberState(subscription, 2, inbox, "second.ack", 10_000, 30 * SECOND, true, false, null));
    }

    /** What the log says when the channel has messages up to this one. */
    static MessagesChanged stored(long last) {
        return new MessagesChanged(9, 1, last);
    }

    /** A gateway passes acks of one subscription on. */
    void acknowledge(long subscription, long first, long last, long call) {
        term.acknowledge(
                "b",
                StanAcks.newBuilder()
                        .addAcks(AckProto.newBuilder()
                                .setAckInbox("ack." + subscription)
                                .addRanges(first)
                                .addRanges(last - first))
                        .build(),
                () -> recorded.add(call));
        run();
    }

    @Override
    public Set<String> sendBarrier(long number) {
        barrier = number;
        return keepers;
    }

    @Override
    public Set<String> ask(long leading) {
        return keepers;
    }

    @Override
    public @Nullable String prefetchNode(Prefetcher.Target target) {
        return prefetchNode;
    }

    @Override
    public void sendPrefetch(String nodeId, PrefetchFrame frame) {
        stocked.add(frame);
    }

    /** The log has applied the oldest proposal that had no answer yet. */
    void answer() {
        unanswered.remove().accept(ReplyProto.getDefaultInstance());
        run();
    }

    void refuse() {
        refuse(Refusal.Code.NO_LEADER);
    }

    void refuse(Refusal.Code code) {
        plantedFaults += code == Refusal.Code.INVALID_COMMAND ? 1 : 0;
        unanswered
                .remove()
                .accept(ReplyProto.newBuilder().setRefusal(Refusals.of(code)).build());
        run();
    }

    /** Proposals since the last call, without those of the start of a term, and without reports. */
    List<CommandProto> takeProposed() {
        List<CommandProto> taken = proposed.stream()
                .filter(command -> !command.hasConfigure() && !command.hasBeginTerm() && !command.hasProgress())
                .toList();
        proposed.clear();
        return taken;
    }

    /** The settings that were proposed. */
    List<SettingsProto> configured() {
        return proposed.stream()
                .filter(CommandProto::hasConfigure)
                .map(command -> command.getConfigure().getSettings())
                .toList();
    }

    /** Time is up for every request. */
    void timeOutRequests() {
        List<Runnable> due = List.copyOf(requestTimers);
        requestTimers.clear();
        due.forEach(Runnable::run);
        run();
    }

    List<MsgProto> subscribe(String inbox) {
        List<MsgProto> received = new ArrayList<>();
        router.subscribe(Subject.of(inbox), null, SubscriptionScope.CLUSTER, message -> received.add(parsed(message)));
        return received;
    }

    /** A client that answers heartbeats. */
    void answerOn(String inbox) {
        router.subscribe(Subject.of(inbox), null, SubscriptionScope.CLUSTER, message -> {
            router.publish(new Message(message.reply(), null, 0, Unpooled.EMPTY_BUFFER));
            return true;
        });
    }

    void store(long sequence, String reply, String data) {
        records.put(
                sequence,
                MsgProto.newBuilder()
                        .setReply(reply)
                        .setData(ByteString.copyFromUtf8(data))
                        .build()
                        .toByteString());
    }

    static MsgProto parsed(Message message) {
        try {
            return MsgProto.parseFrom(ByteBufUtil.getBytes(message.content()));
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void append(String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        proposed.add(command);
        unanswered.add(onReply);
    }

    @Override
    public void appendWithNextBatch(String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        append(channel, command, onReply);
    }

    @Override
    public void flush() {
        flushes++;
    }

    @Override
    public void publish(ChannelPublication publication) {
        throw new AssertionError("a leader publishes nothing");
    }

    @Override
    public Refusal.Code publishRefusal() {
        return publishRefusal;
    }

    @Override
    public boolean isSaturated() {
        return false;
    }

    @Override
    public long lastInMemory(long channelId, long first, long last) {
        return disk.lastInMemory(first, last);
    }

    @Override
    public void preload(long channelId, long first, long last) {
        disk.load(first, last);
    }

    @Override
    public void read(long channelId, long first, long last, Sink sink) {
        reads.add(first + ".." + last);
        for (long sequence = first; sequence <= last; sequence++) {
            if (poisoned.contains(sequence)) {
                plantedFaults++;
                throw new IllegalStateException("poisoned");
            }
            ByteString record = records.get(sequence);
            if (record != null) {
                sink.onMessage(sequence, timestampNanos, record);
            }
        }
    }
}
