package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.SourceInfo;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.stream.CopyPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a remote origin through a push consumer, with the protocol of nats-server. It has no position of its own: each consumer starts after
 * the position in the log, and a message is acknowledged only when the log has it. Any gap or silence leads to a new consumer. Owned by one
 * thread, which calls {@link #poll} after each change, when a retry is due, and at least once a second;
 * any thread may call {@link #describe}.
 *
 * <p>On a slow link, responses and heartbeats wait behind messages, and each new consumer would lengthen that queue. So after a timeout the reader sends a
 * probe, whose answer waits in the same queue. The origin counts as silent only if that answer comes first.
 */
public final class OriginReader {
    /** For a response, and between two heartbeats. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The timeout doubles up to this many times while sessions time out, because the answer to a probe may take a faster path than the messages. */
    private static final int TIMEOUT_DOUBLINGS_MAX = 3;

    /** After this many probes without an answer, the stream reports an error. */
    private static final int UNREPORTED_PROBES_MAX = 2;

    /** Ten minutes. */
    private static final int PROBES_MAX = 120;

    private static final String SILENT =
            "no messages or heartbeats from the origin; check the link, and the import and the permissions of the deliver subject";

    private static final long RETRY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** A stream that refuses messages may do so for days, and must leave the memory to others. */
    private static final int BLOCKED_BYTES_MAX = 256 << 10;

    private static final int UNHEARD_ANSWERS_MAX = 3;
    private static final int TEXT_CHARS_MAX = 300;
    private static final Pattern IDENTITY = Pattern.compile("[!-~]{0,64}");

    private final Context context;
    private final StreamSource source;
    private final String stableName;
    private final OriginApi api;
    private final List<SubscriptionHandle> subscriptions = new ArrayList<>();

    private @Nullable OriginSession session;

    /** The name that the origin has confirmed for this session; empty before. */
    private String consumer = "";

    /** Of the stream that this session reads. */
    private String identity = "";

    private CopyPosition position = CopyPosition.getDefaultInstance();

    /** Whether the origin has refused the identity of the position. */
    private boolean isRecreated;

    /** Whether the origin is older than nats-server 2.14, and needs a new name for each consumer. */
    private boolean isLegacy;

    /** Without a session, the time of the next attempt. Otherwise the end of the timeout. */
    private long dueNanos;

    private long retryNanos;
    private long connectedNanos;
    private int timeouts;
    private @Nullable Probe probe;
    private String answered = "";
    private int unheardAnswers;

    private volatile @Nullable ApiError error;
    private volatile long lag;
    private volatile @Nullable Long heardNanos;

    /** @param onChanged asks for a {@link #poll}; called on any thread */
    public record Context(Account account, boolean isMirror, Supplier<MemoryCharge> newCharge, Runnable onChanged) {}

    /** The probes of one period of silence. */
    private final class Probe {
        final Subject reply = OriginApi.newReplySubject();
        final AtomicBoolean isAnswered = new AtomicBoolean();
        final SubscriptionHandle interest = context.account
                .subscriptions()
                .subscribe(reply, SubscriptionScope.CLUSTER, answer -> {
                    isAnswered.set(true);
                    context.onChanged.run();
                    return true;
                });
        int sent;
    }

    /** @param stableName of the consumer, the same for each leader */
    public OriginReader(Context context, StreamSource source, String stableName, long nowNanos) {
        this.context = context;
        this.source = source;
        this.stableName = stableName;
        api = new OriginApi(context.account, source);
        dueNanos = nowNanos;
    }

    /** Does all that is due. Returns whether there are {@link #messages} after this applied position. */
    public boolean poll(CopyPosition applied, long nowNanos) {
        follow(applied);
        if (session != null && consumer.isEmpty()) {
            awaitResponse(session, nowNanos);
        }
        if (session != null && !consumer.isEmpty()) {
            receive(session, nowNanos);
        }
        if (session == null && nowNanos - dueNanos >= 0) {
            connect(nowNanos);
        }
        return session != null && !consumer.isEmpty() && session.hasMessagesAfter(copied());
    }

    /** {@code Long.MAX_VALUE} unless the reader waits for its next attempt. */
    public long nanosUntilRetry(long nowNanos) {
        return session == null ? Math.max(0, dueNanos - nowNanos) : Long.MAX_VALUE;
    }

    /** The messages of the session continue the position only if that has moved forward in the same stream. */
    private void follow(CopyPosition applied) {
        boolean isSameStream = applied.getOriginIdentity().equals(position.getOriginIdentity());
        if (isSameStream
                ? applied.getLast() < position.getLast()
                : (consumer.isEmpty() || !applied.getOriginIdentity().equals(identity))) {
            close();
        }
        if (!isSameStream || applied.getLast() > position.getLast()) {
            isRecreated = false;
            retryNanos = 0;
        }
        position = applied;
    }

    private boolean readsAnotherStream() {
        return !position.getOriginIdentity().isEmpty()
                && !position.getOriginIdentity().equals(identity);
    }

    /** A source copies a new origin from its beginning. A mirror cannot use a sequence twice. */
    private long copied() {
        return readsAnotherStream() && !context.isMirror ? 0 : position.getLast();
    }

    private void connect(long nowNanos) {
        OriginSession opened = new OriginSession(source.getName(), context.newCharge.get(), context.onChanged);
        session = opened;
        connectedNanos = nowNanos;
        extendTimeout(nowNanos);
        Subject reply = OriginApi.newReplySubject();
        subscriptions.add(context.account.subscriptions().subscribe(reply, SubscriptionScope.CLUSTER, opened::onReply));
        String expected = context.isMirror || isRecreated ? "" : position.getOriginIdentity();
        boolean isSent = source.hasConsumer()
                ? api.tryReset(stableName, expected, reply)
                : api.tryCreate(newConsumer(subscribe(opened)), expected, reply);
        if (!isSent) {
            retry(unreachable(), nowNanos);
        }
    }

    /** To be read before the session is, which gets all that precedes the answer. */
    private boolean isProbeAnswered() {
        return probe != null && probe.isAnswered.get();
    }

    /** Sends a probe if one is due. Returns false if no answer can be expected. */
    private boolean tryProbe(long nowNanos) {
        if (nowNanos - dueNanos < 0) {
            return true;
        }
        Probe open = probe == null ? new Probe() : probe;
        probe = open;
        dueNanos = nowNanos + TIMEOUT_NANOS;
        if (++open.sent > UNREPORTED_PROBES_MAX || consumer.isEmpty()) {
            error = consumer.isEmpty() ? noResponse() : failure(SILENT);
        }
        return open.sent <= PROBES_MAX && api.tryProbe(stableName, open.reply);
    }

    private void endProbe() {
        if (probe != null) {
            probe.interest.close();
            probe = null;
        }
    }

    private void extendTimeout(long nowNanos) {
        endProbe();
        dueNanos = nowNanos
                + (TIMEOUT_NANOS
                        << (consumer.isEmpty() ? Math.min(1, timeouts) : Math.min(TIMEOUT_DOUBLINGS_MAX, timeouts)));
    }

    private Subject subscribe(OriginSession opened) {
        Subject subject = api.newDeliverSubject(context.isMirror ? 'M' : 'S');
        subscriptions.add(context.account.subscriptions().subscribe(subject, SubscriptionScope.CLUSTER, opened));
        return subject;
    }

    private ConsumerConfig.Builder newConsumer(Subject deliverSubject) {
        ConsumerConfig.Builder config = ConsumerConfig.newBuilder()
                .setName(isLegacy ? stableName + "_" + Nuid.next() : stableName)
                .setSourcing(!isLegacy)
                .setDeliverSubject(deliverSubject.toString());
        long start = position.getLast() > 0 ? position.getLast() + 1 : source.getOptStartSeq();
        if (isRecreated) {
            return config;
        } else if (start > 0) {
            return config.setDeliverPolicy(ConsumerConfig.DeliverPolicy.DELIVER_BY_START_SEQUENCE)
                    .setOptStartSeq(start);
        }
        return source.hasOptStartTimeNanos()
                ? config.setDeliverPolicy(ConsumerConfig.DeliverPolicy.DELIVER_BY_START_TIME)
                        .setOptStartTimeNanos(source.getOptStartTimeNanos())
                : config;
    }

    private void awaitResponse(OriginSession open, long nowNanos) {
        boolean isOvertaken = isProbeAnswered();
        OriginSession.Reply reply = open.takeReply();
        if (reply == null ? (isOvertaken || !tryProbe(nowNanos)) : reply.json().isEmpty()) {
            timeouts += reply == null ? 1 : 0;
            retry(open.problem().isEmpty() ? unreachable() : failure(open.problem()), nowNanos);
        } else if (reply != null) {
            try {
                begin(open, ApiJson.read(reply.json().toByteArray(), OriginApi.Response.class), reply.identity());
                heardNanos = nowNanos;
                extendTimeout(nowNanos);
            } catch (ApiException e) {
                retry(e.error(), nowNanos);
            }
        }
    }

    private void begin(OriginSession open, OriginApi.Response response, String reported) throws ApiException {
        ErrorJson refusal = response.error();
        OriginApi.Response.Config config = response.config();
        ConsumerInfoJson.Sequences delivered = response.delivered();
        if (refusal != null) {
            throw new ApiException(onRefused(refusal));
        } else if (config == null
                || delivered == null
                || !response.name().startsWith(stableName)
                || response.name().length() > TEXT_CHARS_MAX
                || !IDENTITY.matcher(reported).matches()) {
            throw new ApiException(failure("the response is not that of JetStream; check external.api"));
        }
        ApiException.refuseIf(
                source.hasConsumer() && !config.ackPolicy().equals("flow_control"),
                context.isMirror ? JetStreamError.MIRROR_REQUIRES_FLOW_ACKS : JetStreamError.SOURCE_REQUIRES_FLOW_ACKS);
        isLegacy = !config.sourcing() && reported.isEmpty();
        consumer = response.name();
        identity = reported.isEmpty() ? position.getOriginIdentity() : reported;
        open.begin(source.hasConsumer() ? delivered.streamSeq() : 0, response.numPending());
        if (source.hasConsumer()) {
            subscribe(open); // not earlier, or the consumer would deliver before its reset
        }
    }

    private ApiError onRefused(ErrorJson refusal) {
        isRecreated |= refusal.errCode() == JetStreamError.STREAM_IDENTITY_MISMATCH.code();
        isLegacy |= refusal.errCode() == JetStreamError.INVALID_JSON.code();
        String text = refusal.description();
        return refusal.errCode() == JetStreamError.STREAM_NOT_FOUND.code()
                ? JetStreamError.STREAM_NOT_FOUND.toProto()
                : failure("the origin has refused the consumer: "
                        + text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX)) + " (" + refusal.errCode() + ")");
    }

    private void receive(OriginSession open, long nowNanos) {
        OriginSession.FlowRequest request = open.settle(copied());
        // Any client may publish to the deliver subject, and so choose the subject of the answer.
        if (request != null && request.subject().contains("." + source.getName() + "." + consumer + ".")) {
            unheardAnswers = request.subject().equals(answered) ? unheardAnswers + 1 : 0;
            answered = request.subject();
            api.answer(request);
        }
        if (position.hasError()) {
            open.shrinkTo(BLOCKED_BYTES_MAX);
        }
        lag = open.lag();
        boolean isOvertaken = isProbeAnswered();
        if (open.takeHeard()) {
            heardNanos = nowNanos;
            timeouts = open.isCaughtUp() ? 0 : timeouts;
            retryNanos = nowNanos - connectedNanos > RETRY_NANOS_MAX ? 0 : retryNanos;
            extendTimeout(nowNanos);
            error = warning(request != null && unheardAnswers >= UNHEARD_ANSWERS_MAX);
        } else if (!open.isEnded() && (isOvertaken || !tryProbe(nowNanos))) {
            timeouts++;
            open.end();
            error = failure(SILENT);
        }
        if (open.isEnded()) {
            unsubscribe();
            if (!open.hasMessagesAfter(copied())) {
                retry(open.problem().isEmpty() ? error : failure(open.problem()), nowNanos);
            }
        }
    }

    private @Nullable ApiError warning(boolean isStalled) {
        if (isStalled) {
            return JetStreamError.SOURCE_STALLED.toProto();
        }
        return context.isMirror && readsAnotherStream() && lag == 0
                ? failure(
                        "the origin was created again and is behind this mirror; create the mirror again to copy all its messages")
                : null;
    }

    private ApiError unreachable() {
        isLegacy = false; // the origin may return with another version
        return noResponse();
    }

    private ApiError noResponse() {
        return failure("no response to " + api.subjectOf(source.hasConsumer() ? "RESET" : "CREATE")
                + "; check the link or the import, and that the stream exists");
    }

    private ApiError failure(String text) {
        return (context.isMirror ? JetStreamError.MIRROR_FAILED : JetStreamError.SOURCE_FAILED).with(text);
    }

    /** The next attempt follows at once if this one has copied something, or has worked for some seconds. */
    private void retry(@Nullable ApiError reason, long nowNanos) {
        close();
        error = reason;
        dueNanos = nowNanos + retryNanos;
        retryNanos = Math.min(RETRY_NANOS_MAX, Math.max(RETRY_NANOS_MIN, 2 * retryNanos));
    }

    /** The next messages to copy. They stay until a {@link #poll} shows that the log has them. */
    public List<StoredMessage> messages(int count) {
        return session == null ? List.of() : session.oldest(copied(), count);
    }

    /** Of the stream that these messages are from; empty if its server reports none. */
    public String identity() {
        return identity;
    }

    /** The messages of the origin that were not copied at the last poll. */
    public long lag() {
        return lag;
    }

    /**
     * Adds what the log does not know.
     *
     * @param clockOffsetNanos the Unix time minus the clock of {@link #poll}
     */
    public void describe(SourceInfo.Builder info, long clockOffsetNanos) {
        ApiError reason = error;
        Long heard = heardNanos;
        if (reason != null && !info.hasError()) {
            info.setError(reason);
        }
        if (heard != null) {
            info.setLag(lag()).setActiveTimeNanos(heard + clockOffsetNanos);
        }
    }

    /** Asks the origin once to delete the durable that it may keep for this reader. A consumer that the user has named stays. */
    public void deleteConsumer() {
        if (!source.hasConsumer()) {
            api.delete(stableName);
        }
    }

    private void unsubscribe() {
        endProbe();
        subscriptions.forEach(SubscriptionHandle::close);
        subscriptions.clear();
    }

    /** Ends the session, and drops its messages. */
    public void close() {
        unsubscribe();
        if (session != null) {
            session.close();
        }
        session = null;
        consumer = "";
    }
}
