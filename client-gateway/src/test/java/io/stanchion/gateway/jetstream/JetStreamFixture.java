package io.stanchion.gateway.jetstream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.FastThreadLocal;
import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.StubSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountSubscriptions;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.JetStreamChannelView;
import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.gateway.service.PrefetchedDeliveries;
import io.stanchion.gateway.service.RecordedLog;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.StreamReply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A started service with the domain "hub" on a real router. The test answers for the log and the leader, and all runs on its thread. */
final class JetStreamFixture implements LeaderRpcClient {
    static final String INBOX = "_INBOX.client";
    static final int PAYLOAD_BYTES_MAX = 1 << 20;
    static final int MEMORY_BYTES = 8 << 20;
    static final PublishingClient ROOT = new StubSender("", Permissions.ALL, 1);

    long routerNanos = 1;
    private final MemoryPlan plan = MemoryPlan.ofWholeHeap();
    final Router router;
    final JetStreamResources resources = new JetStreamResources(
            new FairExecutor(Runnable::run, JetStreamResources.THREADS, () -> 0),
            plan,
            MEMORY_BYTES,
            PublishBatchLimits.DEFAULTS);
    final SystemAdvisories system = new SystemAdvisories(new Accounts().system().router(), "n1", "ID", "hub");
    final JetStreamService service;
    final RecordedLog log = new RecordedLog();
    final Queue<Runnable> timers = new ArrayDeque<>();
    final List<LeaderRequest> calls = new ArrayList<>();
    final List<BooleanSupplier> areAwaited = new ArrayList<>();

    /** Headers and payload, with apostrophes for quotation marks. */
    final List<String> answers = new ArrayList<>();

    final List<AuthorizedRecipient> recipients = new ArrayList<>();

    /** The acks that release a prefetched message, as buffer key and sequence. */
    final List<String> prefetched = new ArrayList<>();

    boolean hasStrictPermissions = true;
    ClusterInfo cluster = ClusterInfo.newBuilder().setLeader("n1").build();

    final Queue<Consumer<LeaderReply>> awaitingLeader = new ArrayDeque<>();

    JetStreamFixture() {
        this(null);
    }

    /** @param account null for a router of its own, with a manual clock */
    JetStreamFixture(Account account) {
        router = account != null
                ? account.router()
                : new Router(
                        bytes -> {},
                        new MemoryCharge(
                                ClientMemoryQuota.forEvictableEntries(plan), ClientMemoryQuota.Owner.of("", "", 0)),
                        () -> routerNanos,
                        plan);
        FastThreadLocal.removeAll(); // an embedded channel of another test makes this thread look like an event loop
        service = new JetStreamService(new JetStreamContext(
                "A",
                account == null
                        ? new AccountSubscriptions("A", router, new ClientMemoryQuota(0, () -> 0))
                        : account.subscriptions(),
                log,
                this,
                (bufferKey, acknowledged) -> prefetched.remove(bufferKey + " " + acknowledged)
                        ? new PrefetchedDeliveries.Release(7, acknowledged + 1, false)
                        : null,
                (delayMillis, task) -> {
                    timers.add(task);
                    return () -> timers.remove(task);
                },
                () -> JetStreamSettings.newBuilder()
                        .setEnabled(true)
                        .setDomain("hub")
                        .build(),
                () -> hasStrictPermissions,
                () -> PAYLOAD_BYTES_MAX,
                () -> cluster,
                JetStreamChannelView.NONE,
                system,
                resources));
        service.start();
        router.subscribe(Subject.of(INBOX), null, SubscriptionScope.CLUSTER, message -> {
            recipients.add(message.recipient());
            return answers.add(
                    message.content().toString(StandardCharsets.UTF_8).replace('"', '\''));
        });
    }

    /** A user who may publish and subscribe only to these patterns. */
    static PublishingClient user(String name, String publish, String subscribe) {
        return new StubSender(name, new Permissions(allow(publish), allow(subscribe), 0, 0), name.hashCode());
    }

    private static SubjectRules allow(String patterns) {
        return new SubjectRules(
                Stream.of(patterns.split(" ")).map(SubjectRules.Entry::parse).toList(), List.of());
    }

    void onStream(String name, String... subjects) {
        service.onStream(StreamConfig.newBuilder()
                .setName(name)
                .addAllSubjects(List.of(subjects))
                .build());
    }

    /** The body has apostrophes for quotation marks. */
    boolean ask(String subject, String body) {
        return send(ROOT, subject, INBOX, "", body);
    }

    /** @param header one line, or empty */
    boolean send(PublishingClient sender, String subject, String reply, String header, String body) {
        String block = header.isEmpty() ? "" : "NATS/1.0\r\n" + header + "\r\n\r\n";
        ByteBuf content = Unpooled.wrappedBuffer((block + body.replace('\'', '"')).getBytes(StandardCharsets.UTF_8));
        return router.publish(new Message(
                Subject.of(subject), reply == null ? null : Subject.of(reply), block.length(), content, null, sender));
    }

    String answer() {
        return answers.get(answers.size() - 1);
    }

    void applied(ReplyProto.Builder reply) {
        log.answer(reply.build());
    }

    void applied(StreamReply.Builder reply) {
        applied(ReplyProto.newBuilder().setStream(reply));
    }

    void replied(LeaderReply.Builder reply) {
        awaitingLeader.remove().accept(reply.build());
    }

    void replied(QueryReply.Builder reply) {
        replied(LeaderReply.newBuilder().setRead(reply));
    }

    @Override
    public void call(LeaderRequest request, BooleanSupplier isAwaited, Consumer<LeaderReply> onReply) {
        calls.add(request);
        areAwaited.add(isAwaited);
        awaitingLeader.add(onReply);
    }
}
