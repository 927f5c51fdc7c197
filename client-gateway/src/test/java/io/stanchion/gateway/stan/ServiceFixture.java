package io.stanchion.gateway.stan;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.RequestClient;
import io.stanchion.gateway.core.StreamingAccessRules;
import io.stanchion.gateway.core.StubSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.JetStreamChannelView;
import io.stanchion.gateway.service.RecordedLog;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import io.stanchion.proto.QualifiedName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A started service on a real router, a recorded log, and a client that keeps the answers. */
public final class ServiceFixture {
    static final String INBOX = "_INBOX.client.1";
    static final long SOURCE = 7;
    private static final PublishingClient CLIENT = new StubSender("", Permissions.ALL, SOURCE);

    static final byte[] GARBAGE = "dummy".getBytes(StandardCharsets.US_ASCII);

    final Router router = new Router();
    final List<Runnable> timers = new ArrayList<>();
    final List<Long> delaysMillis = new ArrayList<>();
    final RecordedLog log = new RecordedLog();
    final RecordedAcks leader = new RecordedAcks();
    final Map<ByteString, SessionView.Health> sessions = new HashMap<>();
    final Map<String, Long> sessionNumbers = new HashMap<>();
    final Map<String, String> heartbeatInboxes = new HashMap<>();
    final StanCounters counters = new StanCounters();
    final List<byte[]> answers = new ArrayList<>();
    boolean allNodesInTouch = true;
    boolean knowsListeners = true;
    final StanService service;

    ServiceFixture() {
        this(100);
    }

    ServiceFixture(int requestsMax) {
        this("", requestsMax, StanService::new);
    }

    /** @param account empty for the home account */
    ServiceFixture(String account) {
        this(account, 100, StanService::new);
    }

    ServiceFixture(StanService.Factory factory) {
        this("", 100, factory);
    }

    private ServiceFixture(String account, int requestsMax, StanService.Factory factory) {
        Timers byHand = (delayMillis, task) -> {
            timers.add(task);
            delaysMillis.add(delayMillis);
            return () -> timers.remove(task);
        };
        service = factory.create(
                new StanSubjects("test-cluster", StanSubjects.DISCOVER_PREFIX, account),
                new StanContext(
                        new Bus(),
                        new RequestClient(router, byHand, requestsMax),
                        byHand,
                        log,
                        leader,
                        new KnownSessions(),
                        ackInbox -> null,
                        channel -> List.of(),
                        JetStreamChannelView.NONE,
                        () -> allNodesInTouch,
                        MemoryPlan.ofWholeHeap()),
                counters);
        service.start();
        router.subscribe(Subject.of(INBOX), null, SubscriptionScope.CLUSTER, message -> answers.add(bytes(message)));
    }

    /** The router, or an external NATS server, whose interest is unknown. */
    private final class Bus implements MessageBus {
        @Override
        public SubscriptionHandle subscribe(
                Subject pattern, @Nullable Subject queueGroup, SubscriptionScope scope, Subscriber subscriber) {
            return router.subscribe(pattern, queueGroup, scope, subscriber);
        }

        @Override
        public boolean publish(Message message) {
            return router.publish(message);
        }

        @Override
        public void publish(MessagePage page) {
            router.publish(page);
        }

        @Override
        public @Nullable Object destination(Subject subject, @Nullable AuthorizedRecipient recipient) {
            return router.destination(subject, recipient);
        }

        @Override
        public void guardWith(StreamingAccessRules guard) {
            router.guardWith(guard);
        }

        @Override
        public boolean isInterestKnown() {
            return knowsListeners;
        }

        @Override
        public boolean isWritable(Object destination) {
            return router.isWritable(destination);
        }

        @Override
        public boolean isConnected() {
            return router.isConnected();
        }

        @Override
        public LimitCounters limitCounters() {
            return router.limitCounters();
        }

        @Override
        public int payloadMaxBytes() {
            return router.payloadMaxBytes();
        }
    }

    /** What the test says. */
    private final class KnownSessions implements SessionView {
        @Override
        public Health health(ByteString connId, Login login) {
            return sessions.getOrDefault(connId, Health.UNKNOWN);
        }

        @Override
        public long numberOf(String clientId) {
            return sessionNumbers.getOrDefault(clientId, 0L);
        }

        @Override
        public long lastAppliedNumber() {
            return sessionNumbers.values().stream().max(Long::compare).orElse(0L);
        }

        @Override
        public boolean hasInboxes(QualifiedName user, String prefix) {
            return false;
        }

        @Override
        public String heartbeatInboxOf(String clientId) {
            return heartbeatInboxes.getOrDefault(clientId, "");
        }
    }

    void ask(String subject, MessageLite request) {
        ask(subject, request.toByteArray());
    }

    void ask(String subject, byte[] payload) {
        publish(subject, INBOX, payload);
    }

    void tell(String subject, MessageLite request) {
        publish(subject, null, request.toByteArray());
    }

    private void publish(String subject, String reply, byte[] payload) {
        ByteBuf content = Unpooled.wrappedBuffer(payload);
        publish(subject, reply, 0, content);
        content.release();
    }

    /** As this client. */
    void tell(String subject, byte[] payload, PublishingClient client) {
        router.publish(new Message(Subject.of(subject), null, 0, Unpooled.wrappedBuffer(payload), null, client));
    }

    void ask(String subject, MessageLite request, PublishingClient client) {
        ByteBuf content = Unpooled.wrappedBuffer(request.toByteArray());
        router.publish(new Message(Subject.of(subject), Subject.of(INBOX), 0, content, null, client));
    }

    /** As a client that may do everything. */
    void publish(String subject, @Nullable String reply, int headerBytes, ByteBuf content) {
        Subject inbox = reply == null ? null : Subject.of(reply);
        router.publish(new Message(Subject.of(subject), inbox, headerBytes, content, null, CLIENT));
    }

    byte[] answer() {
        return answers.get(answers.size() - 1);
    }

    /** Advances the time past all pending timers. */
    void runTimers() {
        List<Runnable> due = List.copyOf(timers);
        timers.clear();
        due.forEach(Runnable::run);
    }

    public static byte[] bytes(Message message) {
        return ByteBufUtil.getBytes(message.content());
    }
}
