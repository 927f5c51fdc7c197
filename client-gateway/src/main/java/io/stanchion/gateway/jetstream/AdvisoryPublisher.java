package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.proto.jetstream.Advisory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Publishes the advisories of one account as JSON. Thread-safe. */
final class AdvisoryPublisher {
    private static final String ADVISORY = "$JS.EVENT.ADVISORY.";
    private static final String TYPE = "io.nats.jetstream.advisory.v1.";

    /** The heap that a queued advisory takes besides its fields. */
    private static final int OVERHEAD_BYTES = 512;
    /** The fields of an advisory about a backup or a restore. */
    private static final int TRANSFER_BYTES = 2048;

    /** Streams store only messages that have a sender. No client chooses the subject of an advisory, so that is safe here. */
    private static final PublishingClient SERVER = PublishingClient.remote("");

    private final JetStreamContext context;
    private final String domain;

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

    record TransferJson(String id, String timestamp, String stream, ClientJson client, String domain) {}

    record ClientJson(String acc) {}

    record AdvisoryJson(
            String id,
            String timestamp,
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
            String pinnedId,
            String domain) {}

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
        Format format = formatOf(advisory.getKind());
        String consumer = advisory.getConsumer();
        Subject subject =
                Subject.of(format.subjectPrefix + advisory.getStream() + (consumer.isEmpty() ? "" : "." + consumer));
        publish(subject, advisory.getSerializedSize(), () -> json(advisory, format));
    }

    /** Publishes a step of a backup or a restore. The details must be small. */
    void publish(TransferEvent event, String stream, Record... details) {
        List<Record> parts = new ArrayList<>(List.of(details));
        parts.add(new TransferJson(Nuid.next(), JsonTimes.now(), stream, new ClientJson(context.account()), domain));
        publish(
                Subject.of(ADVISORY + "STREAM." + event + "." + stream),
                TRANSFER_BYTES,
                () -> ApiJson.write(TYPE + event.name().toLowerCase(Locale.ROOT), parts.toArray(Record[]::new)));
    }

    private void publish(Subject subject, int fieldBytes, Supplier<byte[]> json) {
        MemoryCharge charge = context.newCharge(SERVER);
        if (context.router().hasInterest(subject) && charge.tryResize(OVERHEAD_BYTES + fieldBytes)) {
            context.resources().execute(context.account(), this, () -> {
                charge.release();
                context.router()
                        .publish(new Message(subject, null, 0, Unpooled.wrappedBuffer(json.get()), null, SERVER));
            });
        }
    }

    private byte[] json(Advisory advisory, Format format) {
        RaftGroupInfoJson cluster = RaftGroupInfoJson.of(advisory.getCluster());
        boolean isPaused = advisory.getKind() == Advisory.Kind.CONSUMER_PAUSED;
        boolean isOfPause = isPaused || advisory.getKind() == Advisory.Kind.CONSUMER_RESUMED;
        return ApiJson.write(
                format.type,
                new AdvisoryJson(
                        Nuid.next(),
                        JsonTimes.now(),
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
                        advisory.getGroup().isEmpty() ? "" : context.account(),
                        advisory.getGroup(),
                        advisory.getPinId(),
                        domain));
    }
}
