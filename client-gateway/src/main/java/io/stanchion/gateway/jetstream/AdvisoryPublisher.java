package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonRawValue;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.limit.Limit;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ClusterInfo;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Publishes the advisories of one account as JSON. Thread-safe. */
final class AdvisoryPublisher {
    static final String ADVISORY = "$JS.EVENT.ADVISORY.";
    static final String TYPE = "io.nats.jetstream.advisory.v1.";

    /** The heap that a queued advisory takes besides its fields. */
    private static final int OVERHEAD_BYTES = 512;
    /** The fields of an advisory about a backup or a restore. */
    private static final int TRANSFER_BYTES = 2048;

    private static final Subject AUDIT = Subject.of(ADVISORY + "API");

    /** With the escapes of JSON, an audit stays below 1 MB, which every stream and link takes by default. */
    private static final int AUDITED_REQUEST_BYTES_MAX = 64 << 10;

    private static final int AUDITED_RESPONSE_BYTES_MAX = 256 << 10;

    /** A stream can have thousands of consumers, and the requests of its account must not wait for all their advisories. */
    private static final int CONSUMERS_PER_TURN = 64;

    /** These describe the Raft group. */
    private static final Set<Advisory.Kind> OF_GROUP = Set.of(
            Advisory.Kind.STREAM_LEADER_ELECTED,
            Advisory.Kind.CONSUMER_LEADER_ELECTED,
            Advisory.Kind.STREAM_QUORUM_LOST,
            Advisory.Kind.CONSUMER_QUORUM_LOST);

    private final JetStreamContext context;
    private final String domain;

    /** Keeps the advisories in order, although they are sent in the turns of different users. Each holds a charge. */
    private final Queue<Runnable> queued = new ConcurrentLinkedQueue<>();

    private record Format(String subjectPrefix, String type, String action) {
        static Format of(String event, String type, String action) {
            return new Format(ADVISORY + event + ".", TYPE + type, action);
        }
    }

    /** The names appear in the subject and in the type. */
    enum TransferEvent {
        SNAPSHOT_CREATE,
        SNAPSHOT_COMPLETE,
        RESTORE_CREATE,
        RESTORE_COMPLETE
    }

    record EventJson(String id, String timestamp) {}

    record DomainJson(String domain) {}

    record TransferJson(String stream, @JsonRawValue String client) {}

    record AuditJson(String server, @JsonRawValue String client, String subject, String request, String response) {}

    record AdvisoryJson(
            String stream,
            String consumer,
            String action,
            long consumerSeq,
            long streamSeq,
            long ackTime,
            long deliveries,
            String batch,
            String reason,
            String leader,
            List<?> replicas,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Boolean paused,

            String pauseUntil,
            String account,
            String group,
            String pinnedId) {}

    AdvisoryPublisher(JetStreamContext context, String domain) {
        this.context = context;
        this.domain = domain;
    }

    private static Format formatOf(Advisory.Kind kind) {
        return switch (kind) {
            case STREAM_CREATED -> Format.of("STREAM.CREATED", "stream_action", "create");
            case STREAM_UPDATED -> Format.of("STREAM.UPDATED", "stream_action", "modify");
            case STREAM_DELETED -> Format.of("STREAM.DELETED", "stream_action", "delete");
            case STREAM_LEADER_ELECTED -> Format.of("STREAM.LEADER_ELECTED", "stream_leader_elected", "");
            case STREAM_QUORUM_LOST -> Format.of("STREAM.QUORUM_LOST", "stream_quorum_lost", "");
            case CONSUMER_QUORUM_LOST -> Format.of("CONSUMER.QUORUM_LOST", "consumer_quorum_lost", "");
            case BATCH_ABANDONED -> Format.of("STREAM.BATCH_ABANDONED", "stream_batch_abandoned", "");
            case CONSUMER_CREATED -> Format.of("CONSUMER.CREATED", "consumer_action", "create");
            case CONSUMER_DELETED -> Format.of("CONSUMER.DELETED", "consumer_action", "delete");
            case CONSUMER_LEADER_ELECTED -> Format.of("CONSUMER.LEADER_ELECTED", "consumer_leader_elected", "");
            case MAX_DELIVERIES -> Format.of("CONSUMER.MAX_DELIVERIES", "max_deliver", "");
            case MESSAGE_NAKED -> Format.of("CONSUMER.MSG_NAKED", "nak", "");
            case MESSAGE_TERMINATED -> Format.of("CONSUMER.MSG_TERMINATED", "terminated", "");
            case CONSUMER_PAUSED, CONSUMER_RESUMED -> Format.of("CONSUMER.PAUSE", "consumer_pause", "");
            case CLIENT_PINNED -> Format.of("CONSUMER.PINNED", "consumer_group_pinned", "");
            case CLIENT_UNPINNED -> Format.of("CONSUMER.UNPINNED", "consumer_group_unpinned", "");
            case ACK_SAMPLED ->
                new Format("$JS.EVENT.METRIC.CONSUMER.ACK.", "io.nats.jetstream.metric.v1.consumer_ack", "");
            case UNRECOGNIZED -> throw new IllegalArgumentException("an advisory of an unknown kind");
        };
    }

    /** Advisories may be lost, like all plain messages. The queued advisories of an account count as the requests of one user. */
    void publish(Advisory advisory) {
        Subject subject = subjectOf(advisory);
        if (context.router().hasInterest(subject) || hasSystemInterest(advisory, subject)) {
            enqueue(this, context.newCharge(ServerSender.EVENTS), advisory.getSerializedSize(), () -> send(advisory));
        }
    }

    /** Publishes an advisory about a stream, and one about each of these consumers. They are built when they are sent, and so take no memory. */
    void publishForAll(Advisory.Kind ofStream, String stream, Advisory.Kind ofConsumers, List<String> consumers) {
        sendInTurns(Stream.concat(Stream.of(""), consumers.stream())
                .map(consumer -> Advisory.newBuilder()
                        .setKind(consumer.isEmpty() ? ofStream : ofConsumers)
                        .setStream(stream)
                        .setConsumer(consumer)
                        .build())
                .iterator());
    }

    private void sendInTurns(Iterator<Advisory> advisories) {
        context.resources().execute(context.account(), this, () -> {
            for (int i = 0; i < CONSUMERS_PER_TURN && advisories.hasNext(); i++) {
                send(advisories.next());
            }
            if (advisories.hasNext()) {
                sendInTurns(advisories);
            }
        });
    }

    /** Publishes a step of a backup or a restore. The details must be small. */
    void publish(TransferEvent event, ApiCall call, Record... details) {
        Subject subject = Subject.of(ADVISORY + "STREAM." + event + "." + call.stream());
        if (context.router().hasInterest(subject)) {
            Record[] parts = Stream.concat(
                            Stream.of(new TransferJson(call.stream(), call.client())), Stream.of(details))
                    .toArray(Record[]::new);
            String type = TYPE + event.name().toLowerCase(Locale.ROOT);
            enqueue(
                    this,
                    context.newCharge(ServerSender.EVENTS),
                    TRANSFER_BYTES,
                    () -> send(context.router(), subject, type, domain, parts));
        }
    }

    boolean isIdle() {
        return queued.isEmpty();
    }

    boolean hasAuditInterest() {
        return context.router().hasInterest(AUDIT);
    }

    /** Takes the time and the memory of the call's user. So a flood of requests slows down its sender. */
    void audit(ApiCall call, byte[] response) {
        AuditJson audit = new AuditJson(
                context.system().serverName(),
                call.client(),
                call.subject(),
                audited(call.body(), AUDITED_REQUEST_BYTES_MAX),
                audited(response, AUDITED_RESPONSE_BYTES_MAX));
        if (!enqueue(call, audit, context.resources().newCharge(call.user()))) {
            // A user must not hide a request by using up its own memory.
            enqueue(
                    call,
                    new AuditJson(audit.server, audit.client, audit.subject, "", ""),
                    context.newCharge(ServerSender.EVENTS));
        }
    }

    private boolean enqueue(ApiCall call, AuditJson audit, MemoryCharge charge) {
        int chars = audit.client.length() + audit.subject.length() + audit.request.length() + audit.response.length();
        return enqueue(
                call.user(),
                charge,
                Character.BYTES * chars,
                () -> send(context.router(), AUDIT, TYPE + "api_audit", domain, audit));
    }

    private String audited(byte[] text, int bytesMax) {
        if (text.length > bytesMax) {
            String format = "an audit advisory has only the first {} of {} bytes of a request or response account={}";
            context.router().limitCounters().record(Limit.AUDIT_SIZE, format, bytesMax, text.length, context.account());
        }
        return new String(text, 0, Math.min(text.length, bytesMax), StandardCharsets.UTF_8);
    }

    private boolean enqueue(Object user, MemoryCharge charge, int fieldBytes, Runnable send) {
        boolean hasRoom = charge.tryResize(OVERHEAD_BYTES + fieldBytes);
        if (hasRoom) {
            queued.add(() -> {
                charge.release();
                send.run();
            });
            context.resources()
                    .execute(context.account(), user, () -> queued.remove().run());
        }
        return hasRoom;
    }

    private static Subject subjectOf(Advisory advisory) {
        String consumer = advisory.getConsumer();
        return Subject.of(formatOf(advisory.getKind()).subjectPrefix
                + advisory.getStream()
                + (consumer.isEmpty() ? "" : "." + consumer));
    }

    /** As in nats-server, the system account gets a copy of some kinds. */
    private boolean hasSystemInterest(Advisory advisory, Subject subject) {
        return (OF_GROUP.contains(advisory.getKind()) || advisory.getKind() == Advisory.Kind.BATCH_ABANDONED)
                && context.system().router().hasInterest(subject);
    }

    private void send(Advisory advisory) {
        Subject subject = subjectOf(advisory);
        Format format = formatOf(advisory.getKind());
        if (context.router().hasInterest(subject)) {
            String account = advisory.getGroup().isEmpty() ? "" : context.account();
            send(context.router(), subject, format.type, domain, json(advisory, format, account));
        }
        if (hasSystemInterest(advisory, subject)) {
            send(context.system().router(), subject, format.type, domain, json(advisory, format, context.account()));
        }
    }

    static void send(Router router, Subject subject, String type, String domain, Record... details) {
        List<Record> parts = new ArrayList<>(List.of(details));
        parts.add(0, new EventJson(Nuid.next(), JsonTimes.now()));
        parts.add(new DomainJson(domain));
        byte[] json = ApiJson.write(type, parts.toArray(Record[]::new));
        router.publishOrQueue(new Message(subject, null, 0, Unpooled.wrappedBuffer(json), null, ServerSender.EVENTS));
    }

    private AdvisoryJson json(Advisory advisory, Format format, String account) {
        RaftGroupInfoJson cluster = RaftGroupInfoJson.of(
                OF_GROUP.contains(advisory.getKind()) ? context.cluster().get() : ClusterInfo.getDefaultInstance());
        boolean isPaused = advisory.getKind() == Advisory.Kind.CONSUMER_PAUSED;
        boolean isOfPause = isPaused || advisory.getKind() == Advisory.Kind.CONSUMER_RESUMED;
        return new AdvisoryJson(
                advisory.getStream(),
                advisory.getConsumer(),
                format.action,
                advisory.getConsumerSeq(),
                advisory.getStreamSeq(),
                advisory.getAckNanos(),
                advisory.getDeliveries(),
                advisory.getBatch(),
                advisory.getReason(),
                cluster.leader(),
                cluster.replicas(),
                isOfPause ? isPaused : null,
                isOfPause ? JsonTimes.format(advisory.getPauseUntilNanos()) : "",
                account,
                advisory.getGroup(),
                advisory.getPinId());
    }
}
