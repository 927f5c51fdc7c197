package io.stanchion.gateway.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.FastThreadLocal;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.StubSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.account.AccountSubscriptions;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.gateway.service.RecordedLog;
import io.stanchion.gateway.service.StreamAccess;
import io.stanchion.gateway.service.StreamLog;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.mqtt.FilterRecord;
import io.stanchion.proto.mqtt.SessionRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One connection to a stored session that subscribes to "a". The test answers for the log and the leader, and all runs on its thread. */
final class SessionFixture implements MqttTransport, MqttService.Cluster, StreamAccess, LeaderRpcClient {
    final ClientMemoryQuota memory = ClientMemoryQuota.forQueuedItems(64 << 20);
    final RecordedLog log = new RecordedLog();
    final List<Long> acknowledged = new ArrayList<>();

    /** The payloads that the client has got. */
    final List<String> received = new ArrayList<>();

    /** What the leader reads. */
    SessionRecord stored = SessionRecord.newBuilder()
            .setId("s")
            .addFilters(FilterRecord.newBuilder()
                    .setPattern(ByteString.copyFromUtf8("a"))
                    .setQos(2)
                    .setConsumer(1))
            .build();

    SessionClaim claim;
    MqttSession session;
    SessionException.Kind closedAs;
    int lastPacketId;
    String user = "";
    long subscriptionBytes;
    long subscriptionsMax = Long.MAX_VALUE;

    final Router router = new Router();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Runnable> timers = new ArrayList<>();
    private long lastSequence = 1;

    /** Stores the record of this connection, and returns it. */
    SessionRecord claim(SessionClaim.Request request) {
        open(request);
        return commit();
    }

    /** Runs until the connection writes its record, or ends. */
    void open(SessionClaim.Request request) {
        FastThreadLocal.removeAll(); // an embedded channel of another test makes this thread look like an event loop
        claim = new MqttService(this, new Accounts(), this::schedule)
                .newClaim("A", this, MqttOptions.DEFAULTS, request);
        claim.open();
        while (log.streamPublications.isEmpty() && closedAs == null) {
            apply(0);
        }
    }

    /** Answers the next command. */
    void apply(long movedTo) {
        runTasks();
        log.commands.remove(0);
        ReplyProto.Builder reply = ReplyProto.newBuilder();
        reply.getStreamBuilder().setMovedTo(movedTo);
        log.answer(reply.build());
        runTasks();
    }

    /** Stores the next version of the record, and returns it. */
    SessionRecord commit() {
        runTasks();
        StreamPublication write = log.streamPublications.remove(0);
        write.onStored(++lastSequence);
        runTasks();
        StreamRecordCursor records =
                new StreamRecordCursor(requireNonNull(write.atomicBatch()).getRecords());
        records.next();
        return StoredSession.of(messageOf(records.inlineData())).record();
    }

    /** Refuses the next version, because another connection has written one. */
    void conflict() {
        runTasks();
        log.streamPublications.remove(0).onError(JetStreamError.WRONG_LAST_SEQUENCE.with(++lastSequence));
        runTasks();
    }

    /** The payload is the stream sequence. */
    void deliver(long delivery, long sequence, int qos) {
        String headers = MqttLinkSubjects.HEADER_START + qos + "\r\n\r\n";
        router.publish(new Message(
                Subject.of(MqttStore.deliverSubject("s_1")),
                Subject.of("$JS.ACK.$MQTT_sessions.s_1.1." + sequence + "." + delivery + ".0.0@$MQTT.msgs.a.$"),
                headers.length(),
                Unpooled.wrappedBuffer((headers + sequence).getBytes(UTF_8)),
                null,
                null,
                PrivateSubscriber.recipientFor("")));
        runTasks();
    }

    /** Fires the timers of up to a few seconds. */
    void passTime() {
        tasks.addAll(timers);
        timers.clear();
        runTasks();
    }

    void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private StoredMessage messageOf(ByteString record) {
        return StoredMessage.newBuilder()
                .setSubject(ByteString.copyFromUtf8(StoredSession.PREFIX + "device"))
                .setSequence(lastSequence)
                .setData(record)
                .build();
    }

    @Override
    public PublishingClient publisher() {
        return new StubSender(user, Permissions.ALL, 1);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public Timers.Timer schedule(long delayMillis, Runnable task) {
        if (delayMillis < 10_000) {
            timers.add(task);
        }
        return () -> timers.remove(task);
    }

    @Override
    public MemoryCharge newCharge() {
        return new MemoryCharge(memory, ClientMemoryQuota.Owner.of("A", "", 1));
    }

    @Override
    public MemoryCharge newCharge(PublishingClient client) {
        return newCharge();
    }

    @Override
    public void accept(MqttSession accepted, byte[] packet) {
        session = accepted;
    }

    @Override
    public void write(byte[] packet) {}

    @Override
    public void write(byte[] head, ByteBuf content, int payloadBytes) {
        lastPacketId = Unpooled.wrappedBuffer(head).getUnsignedShort(head.length - 2);
        received.add(content.toString(UTF_8));
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void pause() {}

    @Override
    public void resume() {}

    @Override
    public void route(Message message) {
        router.publish(message);
    }

    @Override
    public boolean maySubscribe(Subject pattern) {
        return true;
    }

    @Override
    public long subscriptionsMax() {
        return subscriptionsMax;
    }

    @Override
    public long subscriptionBytes(Subject pattern, Subject sid) {
        return subscriptionBytes;
    }

    @Override
    public boolean trySubscribe(Subject pattern, Subject sid) {
        return true;
    }

    @Override
    public void unsubscribe(Subject sid) {}

    @Override
    public void warn(String problem) {}

    @Override
    public void close(SessionException reason) {
        closedAs = reason.kind();
        claim.close();
    }

    @Override
    public String name() {
        return "cluster";
    }

    @Override
    public int nodeCount() {
        return 1;
    }

    @Override
    public boolean isLeader() {
        return false;
    }

    @Override
    public boolean isEnabledIn(String account) {
        return true;
    }

    @Override
    public String domain() {
        return "";
    }

    @Override
    public int payloadMaxBytes() {
        return 1 << 20;
    }

    @Override
    public StreamAccess streamsOf(String account) {
        return this;
    }

    @Override
    public String account() {
        return "A";
    }

    @Override
    public Router router() {
        return router;
    }

    @Override
    public AccountSubscriptions subscriptions() {
        return new AccountSubscriptions("", router, new ClientMemoryQuota(0, () -> 0));
    }

    @Override
    public void answer(Message published, String stream, CompletableFuture<Long> sequence) {}

    @Override
    public StreamLog log() {
        return log;
    }

    @Override
    public LeaderRpcClient leader() {
        return this;
    }

    @Override
    public boolean hasClusterStorageLimit() {
        return false;
    }

    @Override
    public boolean hasStream(String name) {
        return true;
    }

    @Override
    public String publisherOf(PublishingClient client) {
        return "device";
    }

    @Override
    public void acknowledge(String stream, String consumer, long sequence, PublishingClient client) {
        acknowledged.add(sequence);
    }

    @Override
    public void call(LeaderRequest request, BooleanSupplier isAwaited, Consumer<LeaderReply> onReply) {
        QueryReply.Builder read = QueryReply.newBuilder();
        if (!request.toString().contains(StoredSession.keyOf("device", user))) { // the user has no separate session
            read.setMessage(messageOf(stored.toByteString()));
        }
        onReply.accept(LeaderReply.newBuilder().setRead(read).build());
    }

    @Override
    public void append(CommandProto command, PublishingClient client, Consumer<ReplyProto> onReply) {
        log.append("", command, onReply);
    }

    @Override
    public Runnable reserveLarge(int bytes, Runnable onGranted) {
        onGranted.run();
        return () -> {};
    }
}
