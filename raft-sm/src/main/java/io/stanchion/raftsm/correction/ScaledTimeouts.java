package io.stanchion.raftsm.correction;

import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Multiplies the timeouts of a running server: how long a follower waits for its leader, a candidate for votes, and a leader for a majority. The
 * read lease of Ratis keeps the configured value. Ratis has no API for this, hence the reflection; {@link RatisRequirements} checks the version.
 * Thread-safe.
 */
public final class ScaledTimeouts implements DivisionProperties {
    private static final Logger log = LoggerFactory.getLogger(ScaledTimeouts.class);

    /** Ratis reads the lower bound and then the upper one. If the factor fell in between, the range would be empty, and the timer thread would die. */
    private static final ThreadLocal<Integer> FACTOR_OF_LOWER_BOUND = ThreadLocal.withInitial(() -> 1);

    private final DivisionProperties configured;
    private final IntSupplier factor;
    private final AtomicBoolean isFirstElection;

    private ScaledTimeouts(DivisionProperties configured, IntSupplier factor, AtomicBoolean isFirstElection) {
        this.configured = configured;
        this.factor = factor;
        this.isFirstElection = isFirstElection;
    }

    public static ScaledTimeouts install(RaftServer.Division division, IntSupplier factor) {
        try {
            AtomicBoolean isFirstElection = (AtomicBoolean) PrivateFields.read(division, "firstElectionSinceStartup");
            ScaledTimeouts scaled = new ScaledTimeouts(division.properties(), factor, isFirstElection);
            PrivateFields.write(division, "divisionProperties", scaled);
            return scaled;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot change the election timeouts of this version of Ratis", e);
        }
    }

    /** Makes Ratis use these timeouts, instead of the fixed ones for the first election after a start. */
    public void endFirstElection() {
        isFirstElection.set(false);
    }

    /** Makes a voting follower begin a pre-vote, as its election timer does. */
    public static void expire(RaftServer.Division division) {
        synchronized (division) {
            if (division.getInfo().isFollower()
                    && division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
                    && division.getRaftConf().getPeer(division.getId()) != null) {
                try {
                    Method change = division.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
                    change.setAccessible(true);
                    change.invoke(division, false);
                } catch (ReflectiveOperationException e) {
                    log.warn("could not begin an election", e);
                }
            }
        }
    }

    @Override
    public TimeDuration minRpcTimeout() {
        int present = factor.getAsInt();
        FACTOR_OF_LOWER_BOUND.set(present);
        return times(configured.minRpcTimeout(), present);
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        int present = Math.max(factor.getAsInt(), FACTOR_OF_LOWER_BOUND.get());
        FACTOR_OF_LOWER_BOUND.set(1);
        return times(configured.maxRpcTimeout(), present);
    }

    private static TimeDuration times(TimeDuration timeout, int factor) {
        return factor == 1 ? timeout : timeout.multiply(factor);
    }

    @Override
    public TimeDuration rpcSleepTime() {
        return configured.rpcSleepTime();
    }

    @Override
    public TimeDuration rpcSlownessTimeout() {
        return configured.rpcSlownessTimeout();
    }
}
