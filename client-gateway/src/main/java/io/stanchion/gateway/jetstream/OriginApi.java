package io.stanchion.gateway.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.StreamSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends the requests of a mirror or a source to its remote origin. They have the subjects of nats-server, because imports and permissions name those. Thread-safe. */
final class OriginApi {
    static final String IDENTITY = "Nats-Stream-Identity";
    static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long INACTIVE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A longer filter stays out of the subject, which must fit into a control line of other servers. */
    private static final int FILTER_BYTES_MAX = 2048;

    private static final Subject MIRROR_DELIVERIES = Subject.of("$JS.M.*");
    private static final Subject SOURCE_DELIVERIES = Subject.of("$JS.S.*");

    private final Account account;
    private final StreamSource source;

    record CreateRequest(String streamName, ConsumerConfigJson config) {}

    /** The parts of a response that matter here. Other fields may have values that this version does not know. */
    record Response(
            @Nullable ErrorJson error,
            String name,
            @Nullable Config config,
            ConsumerInfoJson.@Nullable Sequences delivered,
            long numPending) {
        record Config(String ackPolicy, boolean sourcing) {}
    }

    OriginApi(Account account, StreamSource source) {
        this.account = account;
        this.source = source;
    }

    /** With the final dot. */
    static String prefixOf(StreamSource source) {
        return source.hasExternal() ? source.getExternal().getApi() + "." : ApiDispatcher.PREFIX;
    }

    /** Whether this is the default deliver subject of a mirror or a source. No request has so few tokens, also in a domain named M or S. */
    static boolean isDeliverSubject(Subject subject) {
        return MIRROR_DELIVERIES.matches(subject) || SOURCE_DELIVERIES.matches(subject);
    }

    static ByteString identityHeader(String identity) {
        return HeaderBlock.EMPTY.with(HeaderBlock.line(IDENTITY, identity)).toByteString();
    }

    static Subject newReplySubject() {
        return Subject.of("$JSC.R." + Nuid.next());
    }

    /** @param kind M for a mirror, S for a source */
    Subject newDeliverSubject(char kind) {
        String prefix = source.getExternal().getDeliver();
        return Subject.of(
                source.hasConsumer()
                        ? source.getConsumer().getDeliverSubject()
                        : (prefix.isEmpty() ? "$JS" : prefix) + "." + kind + "." + Nuid.next());
    }

    /**
     * Returns false if nobody listens.
     *
     * @param config has the name, the deliver subject and the start
     */
    boolean tryCreate(ConsumerConfig.Builder config, String identity, Subject reply) {
        config.setDirect(true)
                .setMaxDeliver(1)
                .setFlowControl(true)
                .setIdleHeartbeatNanos(HEARTBEAT_NANOS)
                .setInactiveThresholdNanos(INACTIVE_NANOS);
        List<String> filters = StreamSources.filtersOf(source);
        if (filters.size() > 1) {
            config.addAllFilterSubjects(filters);
        } else if (hasFilter()) {
            config.setFilterSubject(filters.get(0));
        }
        byte[] body = ApiJson.writeRequest(new CreateRequest(source.getName(), ConsumerConfigJson.of(config.build())));
        return send(
                createSubject(config.getName()),
                List.of(reply, Subject.of(config.getDeliverSubject())),
                identityHeader(identity),
                body);
    }

    private boolean hasFilter() {
        return !source.getFilterSubject().isEmpty() || source.getSubjectTransformsCount() > 0;
    }

    private String createSubject(String consumer) {
        List<String> filters = StreamSources.filtersOf(source);
        boolean namesFilter =
                hasFilter() && filters.size() == 1 && JetStreamFieldRules.bytes(filters.get(0)) <= FILTER_BYTES_MAX;
        return subjectOf("CREATE") + (namesFilter ? "." + consumer + "." + filters.get(0) : "");
    }

    /** Moves a durable back to its ack floor. Returns false if nobody listens. */
    boolean tryReset(String consumer, String identity, Subject reply) {
        return send(subjectOf("RESET") + "." + consumer, List.of(reply), identityHeader(identity), new byte[0]);
    }

    /** Sends a request that the origin refuses. It has the subject of the real request, because imports and permissions may allow no other. */
    boolean tryProbe(String consumer, Subject reply) {
        String subject = source.hasConsumer() ? subjectOf("RESET") + "." + consumer : createSubject(consumer);
        return send(subject, List.of(reply), ByteString.EMPTY, (source.hasConsumer() ? "[]" : "{}").getBytes(UTF_8));
    }

    void delete(String consumer) {
        send(subjectOf("DELETE") + "." + consumer, List.of(newReplySubject()), ByteString.EMPTY, new byte[0]);
    }

    void answer(OriginSession.FlowRequest request) {
        HeaderBlock headers = HeaderBlock.EMPTY.with(List.of(
                "Nats-Last-Consumer: " + request.consumerSequence(), "Nats-Last-Stream: " + request.sequence()));
        send(request.subject(), List.of(), headers.toByteString(), new byte[0]);
    }

    String subjectOf(String verb) {
        return prefixOf(source) + "CONSUMER." + verb + "." + source.getName();
    }

    /**
     * The sender has no permission for a channel of NATS Streaming.
     *
     * @param inboxes where the origin may send; the first is the reply subject
     */
    private boolean send(String subject, List<Subject> inboxes, ByteString headers, byte[] body) {
        SubjectRules publish = new SubjectRules(
                inboxes.stream()
                        .map(inbox -> new SubjectRules.Entry(inbox, null))
                        .toList(),
                List.of());
        return account.router()
                .publishOrQueue(new Message(
                        Subject.of(subject),
                        inboxes.isEmpty() ? null : inboxes.get(0),
                        headers.size(),
                        Unpooled.wrappedBuffer(
                                headers.concat(ByteString.copyFrom(body)).toByteArray()),
                        null,
                        new InternalClient(account.name(), new Permissions(publish, SubjectRules.NONE, 0, 0))));
    }
}
