package io.stanchion.gateway.link;

import io.netty.channel.EventLoop;
import io.stanchion.gateway.connection.GatewayContext;
import io.stanchion.gateway.connection.PingTimer;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.wire.NatsLineEncoder;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * The PINGs of one link: those of its {@link PingTimer}, {@link LoadShedder} and {@link LinkReceipts}, and those for {@link Link#roundTrip}.
 * PONGs come in the order of the PINGs. Owned by the link's event loop.
 */
final class LinkPings implements PingTimer.Target {
    /** The heap that is charged for a PING without a PONG, with the work that waits for it. */
    private static final int UNANSWERED_BYTES = 512;

    private static final int UNANSWERED_KEEPALIVES_MAX = 1024;

    private final Link link;
    private final GatewayContext gateway;
    private final LinkTimeouts timeouts;
    private final PingTimer timer;
    private final ArrayDeque<CompletableFuture<Void>> unanswered = new ArrayDeque<>();

    /** The PINGs that wait behind queued messages, and are not in the output buffer yet. */
    private final ArrayDeque<CompletableFuture<Void>> queued = new ArrayDeque<>();

    LinkPings(Link link, GatewayContext gateway, EventLoop loop, LinkTimeouts timeouts) {
        this.link = link;
        this.gateway = gateway;
        this.timeouts = timeouts;
        this.timer = new PingTimer(gateway, loop, this);
    }

    PingTimer timer() {
        return timer;
    }

    /** Any thread: the time since the last interest or message of the other server. */
    long idleNanos() {
        return gateway.nanoTime() - timer.lastActivityNanos();
    }

    /** The PING follows what is in the output buffer, and passes the messages that other threads have queued. */
    void pingNow(Runnable onPong) {
        CompletableFuture<Void> answer = new CompletableFuture<>();
        var unused = answer.thenRun(onPong);
        if (tryCharge(answer)) {
            append(answer);
        }
    }

    /** The PING follows everything that was sent before, on any thread. */
    void ping(CompletableFuture<Void> answer) {
        if (tryCharge(answer)) {
            long sentNanos = gateway.nanoTime();
            var unused = answer.thenRun(() -> timer.replaceEstimate(gateway.nanoTime() - sentNanos));
            queued.add(answer);
            link.output().sendLine(NatsLineEncoder.ping().length, this::appendQueued);
        }
    }

    private void appendQueued() {
        CompletableFuture<Void> answer = queued.poll();
        if (answer != null) { // null after stop
            append(answer);
        }
    }

    private boolean tryCharge(CompletableFuture<Void> answer) {
        if (!link.wasEstablished() || link.isClosed() || !link.tryCharge(UNANSWERED_BYTES)) {
            answer.completeExceptionally(new ClosedChannelException());
            return false;
        }
        return true;
    }

    private void append(CompletableFuture<Void> answer) {
        unanswered.add(answer);
        link.output().buffer().append(NatsLineEncoder.ping());
    }

    void onPong() {
        CompletableFuture<Void> answer = unanswered.poll();
        if (answer != null) {
            link.release(UNANSWERED_BYTES);
            answer.complete(null);
        }
    }

    void stop() {
        timer.stop();
        unanswered.addAll(queued);
        queued.clear();
        while (!unanswered.isEmpty()) {
            unanswered.remove().completeExceptionally(new ClosedChannelException());
        }
    }

    @Override
    public long pingIntervalMillis() {
        return timeouts.applyTo(gateway.limits()).pingIntervalMillis();
    }

    @Override
    public int pingsOutMax() {
        return timeouts.applyTo(gateway.limits()).pingsOutMax();
    }

    @Override
    public boolean isReadingPaused() {
        return link.input().isHeld();
    }

    @Override
    public void sendPing() {
        pingNow(timer::onPong);
    }

    @Override
    public boolean isTransferring() {
        return link.input().hasReadWithin(pingIntervalMillis())
                || link.output().buffer().isWritingSlowly(pingIntervalMillis());
    }

    /** On a slow link, the PINGs of the other server wait behind its messages. So it needs another sign that this node is alive. */
    @Override
    public void onPingSkipped() {
        if (unanswered.size() < UNANSWERED_KEEPALIVES_MAX) {
            pingNow(() -> {});
        }
    }

    @Override
    public void onStale() {
        link.fail("the other server does not answer PINGs", "Stale Connection", CloseReason.STALE_CONNECTION);
    }
}
