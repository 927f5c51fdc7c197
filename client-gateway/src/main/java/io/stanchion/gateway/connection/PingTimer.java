package io.stanchion.gateway.connection;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.stanchion.gateway.connection.status.SingleWriterCounter;
import io.stanchion.gateway.wire.NatsLineEncoder;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends PING to one client or link, and closes the connection as stale if the other side stops responding. Owned by the connection's event loop.
 *
 * <p>The first PING is sent about two seconds after the first CONNECT, even if the interval is longer, because some clients wait for it. An
 * active client gets a PING once an hour, to measure the round-trip time. Such a client need not respond: programs that only publish often
 * never read.
 */
public final class PingTimer {
    private static final long FIRST_PING_MILLIS = 2000;
    private static final long ROUND_TRIP_GOOD_FOR_NANOS = TimeUnit.HOURS.toNanos(1);

    private final GatewayContext gateway;
    private final EventLoop loop;
    private final Target target;
    private final long openedNanos;
    private final SingleWriterCounter lastActivity = new SingleWriterCounter();
    private @Nullable Future<?> next;
    private boolean connected;
    /** PINGs without a PONG since the client was last active. */
    private int unanswered;

    private boolean pinged;
    private long pingedNanos;
    private boolean isMeasured;
    private volatile long roundTripNanos;

    /** The connection that is pinged. */
    public interface Target {
        long pingIntervalMillis();

        int pingsOutMax();

        /** While reading is paused, a PONG would not be seen. */
        boolean isReadingPaused();

        void sendPing();

        /** Whether bytes have moved during the last interval, so that a PING or its PONG may be waiting behind them. */
        boolean isTransferring();

        /** The other side is active, so the timer sends no PING. */
        void onPingSkipped();

        /** Ends the connection. */
        void onStale();
    }

    private record Client(
            GatewayContext gateway,
            ClientPortSettings port,
            ClientWriter writer,
            ReadThrottle readThrottle,
            Runnable close)
            implements Target {
        @Override
        public long pingIntervalMillis() {
            return port.pingIntervalMillis(gateway.limits());
        }

        @Override
        public int pingsOutMax() {
            return gateway.limits().pingsOutMax();
        }

        @Override
        public boolean isReadingPaused() {
            return readThrottle.isPaused();
        }

        @Override
        public void sendPing() {
            writer.write(NatsLineEncoder.ping());
        }

        @Override
        public boolean isTransferring() {
            return false;
        }

        @Override
        public void onPingSkipped() {}

        @Override
        public void onStale() {
            close.run();
        }
    }

    /** @param onStale ends the connection */
    static PingTimer ofClient(
            GatewayContext gateway,
            ClientPortSettings port,
            ClientWriter writer,
            ReadThrottle readThrottle,
            Runnable onStale) {
        return new PingTimer(
                gateway, writer.loopContext().loop(), new Client(gateway, port, writer, readThrottle, onStale));
    }

    public PingTimer(GatewayContext gateway, EventLoop loop, Target target) {
        this.gateway = gateway;
        this.loop = loop;
        this.target = target;
        this.openedNanos = gateway.nanoTime();
        this.lastActivity.set(openedNanos);
    }

    void start() {
        schedule(intervalMillis());
    }

    public void onConnect() {
        if (connected) {
            return; // a client that repeats CONNECT again and again would otherwise get a PING every two seconds
        }
        connected = true;
        if (roundTripNanos == 0) {
            roundTripNanos = gateway.nanoTime() - openedNanos; // from INFO to CONNECT: an estimate until the first PONG
        }
        long first = Math.min(intervalMillis(), FIRST_PING_MILLIS);
        schedule(first + ThreadLocalRandom.current().nextLong(first / 5 + 1));
    }

    /** Called for each publish, subscribe and PING of the client. A PONG does not count as activity. */
    public void onActivity() {
        lastActivity.set(gateway.nanoTime());
    }

    /** Any thread. */
    public long lastActivityNanos() {
        return lastActivity.get();
    }

    public void onPong() {
        if (unanswered > 0) {
            roundTripNanos = gateway.nanoTime() - pingedNanos;
            isMeasured = true;
        }
        unanswered = 0;
    }

    /**
     * Takes the round trip of another PING, unless one was measured already. The estimate is near zero for a server that sends CONNECT without
     * waiting for INFO, however far away it is.
     */
    public void replaceEstimate(long measuredNanos) {
        if (!isMeasured) {
            isMeasured = true;
            roundTripNanos = measuredNanos;
        }
    }

    /** Any thread: the time from the last PING to its PONG. Before the first PONG an estimate, and 0 before CONNECT. */
    public long roundTripNanos() {
        return roundTripNanos;
    }

    public void stop() {
        if (next != null) {
            next.cancel(false);
            next = null;
        }
    }

    private void schedule(long delayMillis) {
        stop();
        next = loop.schedule(this::onTick, delayMillis, TimeUnit.MILLISECONDS);
    }

    private void onTick() {
        long now = gateway.nanoTime();
        boolean active = now - lastActivity.get() < TimeUnit.MILLISECONDS.toNanos(intervalMillis());
        if (active || target.isTransferring()) {
            unanswered = 0;
        }
        boolean roundTripIsOld = !pinged || now - pingedNanos > ROUND_TRIP_GOOD_FOR_NANOS;
        if (!target.isReadingPaused() && (!active || roundTripIsOld)) {
            if (unanswered >= target.pingsOutMax()) {
                target.onStale();
                return;
            }
            ping(now);
        } else if (active) {
            target.onPingSkipped();
        }
        schedule(intervalMillis());
    }

    private void ping(long now) {
        unanswered++;
        pinged = true;
        pingedNanos = now;
        target.sendPing();
    }

    private long intervalMillis() {
        return target.pingIntervalMillis();
    }
}
