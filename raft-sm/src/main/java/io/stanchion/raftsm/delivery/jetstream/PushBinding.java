package io.stanchion.raftsm.delivery.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import java.util.function.Supplier;

/**
 * The subscribers of a push consumer's deliver subject, with idle heartbeats and flow control. They are polled only after a change, or if they cannot
 * be {@link JetStreamSink#tryWatch watched}. Owned by the leader's thread.
 */
final class PushBinding implements Receivers {
    private static final long POLL_NANOS_MIN = 2_000_000L;
    private static final long POLL_NANOS_MAX = 200_000_000L;
    private static final long WINDOW_BYTES_MIN = 2 << 20;
    private static final long WINDOW_BYTES_MAX = 32 << 20;

    /** A flow control request is named by four digits of base 36. */
    private static final long TOKEN_MIN = 36 * 36 * 36;

    private final long member;
    private final JetStreamSink sink;
    private final Supplier<StatusMessage> heartbeat;
    private final long heartbeatNanos;
    private final boolean hasFlowControl;
    private final String flowSubjectPrefix;
    private Destination destination;
    private Destination.Reach reach = Destination.Reach.ABSENT;
    private long pollNanos = POLL_NANOS_MIN;
    private long nextPoll;
    private long sentNanos;

    /** Whether the next poll waits for a change of the subscribers. */
    private boolean isWatching;

    private long windowBytes = WINDOW_BYTES_MIN;
    private long unconfirmedBytes;

    /** The bytes that the answer to the open flow control request confirms. */
    private long requestedBytes;

    /** The last token of that request; empty if none is open. */
    private String flowToken = "";

    PushBinding(JetStreamMemberState state, JetStreamSink sink, Supplier<StatusMessage> heartbeat) {
        this.sink = sink;
        this.heartbeat = heartbeat;
        member = state.id();
        heartbeatNanos = JetStreamMemberState.duration(state.config().getIdleHeartbeatNanos());
        hasFlowControl = state.config().getFlowControl();
        flowSubjectPrefix = "$JS.FC." + state.stream() + "." + state.record().getName() + ".";
        destination = destinationOf(state);
    }

    private static Destination destinationOf(JetStreamMemberState state) {
        ByteString subject = state.config().getDeliverSubjectBytes();
        return new Destination(
                state.account(),
                subject,
                new Destination.Listener(
                        state.account(), subject, state.config().getDeliverGroup(), true),
                AuthorizedRecipient.ofJetStream(state.record().getRequester()),
                0);
    }

    void configure(JetStreamMemberState state) {
        Destination changed = destinationOf(state);
        if (!changed.equals(destination)) {
            destination = changed;
            reach = Destination.Reach.ABSENT;
            pollNanos = POLL_NANOS_MIN;
            nextPoll = 0;
            isWatching = false;
        }
    }

    private void poll(long nowNanos) {
        Destination.Reach before = reach;
        reach = sink.reach(member, destination);
        isWatching &= reach == before;
        if (before == Destination.Reach.ABSENT && reach != before) {
            sentNanos = nowNanos;
            windowBytes = WINDOW_BYTES_MIN;
            unconfirmedBytes = 0;
            flowToken = "";
        }
        pollNanos = switch (reach) {
            case READY -> POLL_NANOS_MAX;
            case CONGESTED -> POLL_NANOS_MIN;
            case ABSENT -> reach == before ? Math.min(POLL_NANOS_MAX, pollNanos + pollNanos / 4) : POLL_NANOS_MIN;
        };
        nextPoll = nowNanos + pollNanos;
    }

    @Override
    public long demand() {
        return isActive() ? Integer.MAX_VALUE : 0;
    }

    @Override
    public boolean isActive() {
        return reach != Destination.Reach.ABSENT;
    }

    @Override
    public boolean mayBeReady() {
        return reach == Destination.Reach.READY && unconfirmedBytes < windowBytes;
    }

    @Override
    public boolean begin(long available, long nowNanos) {
        poll(nowNanos);
        return mayBeReady();
    }

    @Override
    public boolean trySend(OutgoingMessage message, long nowNanos) {
        if (!mayBeReady()) {
            return false;
        }
        sink.send(member, destination, message);
        sentNanos = nowNanos;
        if (hasFlowControl) {
            unconfirmedBytes += message.size();
            requestConfirmation(nowNanos);
        }
        return true;
    }

    private void requestConfirmation(long nowNanos) {
        if (unconfirmedBytes > windowBytes / 2) {
            requestAnswer(nowNanos);
        }
    }

    /** Sends a flow control request, unless one is open. */
    void requestAnswer(long nowNanos) {
        if (flowToken.isEmpty() && isActive()) {
            requestedBytes = unconfirmedBytes;
            flowToken = Long.toString(TOKEN_MIN + Math.floorMod(nowNanos + unconfirmedBytes, 35 * TOKEN_MIN), 36);
            sink.send(member, destination, StatusMessage.flowControl(flowSubjectPrefix + flowToken));
        }
    }

    Destination destination() {
        return destination;
    }

    void postponeHeartbeat(long nowNanos) {
        sentNanos = nowNanos;
    }

    boolean isOpen(String token) {
        return token.equals(flowToken);
    }

    /** A client has answered a flow control request. Only the open one counts. */
    void onFlowControl(String token, long nowNanos) {
        if (isOpen(token)) {
            flowToken = "";
            unconfirmedBytes -= requestedBytes;
            windowBytes = Math.min(WINDOW_BYTES_MAX, 2 * windowBytes);
            requestConfirmation(nowNanos);
        }
    }

    @Override
    public void onDrained() {}

    @Override
    public void onTimer(long nowNanos) {
        poll(nowNanos);
        isWatching = isWatching || sink.tryWatch(member, destination, reach);
        if (nowNanos >= nextHeartbeat()) {
            sentNanos = nowNanos;
            if (reach == Destination.Reach.READY) {
                StatusMessage idle = heartbeat.get();
                sink.send(
                        member,
                        destination,
                        flowToken.isEmpty() ? idle : idle.with("Nats-Consumer-Stalled", flowSubjectPrefix + flowToken));
            }
        }
    }

    @Override
    public void onSubscribersChanged() {
        isWatching = false;
    }

    long nextHeartbeat() {
        return heartbeatNanos > 0 && isActive() ? sentNanos + heartbeatNanos : Long.MAX_VALUE;
    }

    @Override
    public long nextTimer() {
        return Math.min(isWatching ? Long.MAX_VALUE : nextPoll, nextHeartbeat());
    }

    @Override
    public void refresh(long nowNanos) {
        poll(nowNanos);
    }

    @Override
    public void addTo(ConsumerInfo.Builder info) {
        info.setPushBound(isActive());
        info.getActivityBuilder().setAwaitsFlowControl(isActive() && unconfirmedBytes >= windowBytes);
    }

    @Override
    public void close() {}
}
