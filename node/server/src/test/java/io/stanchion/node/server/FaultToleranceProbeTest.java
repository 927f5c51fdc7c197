package io.stanchion.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.type.Secret;
import io.stanchion.proto.ft.Member;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Who gives way to whom, and who cannot make anybody give way. */
class FaultToleranceProbeTest {
    private static final Secret SECRET = new Secret("known to the members only");
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int LONG_ENOUGH = 20;

    private final AtomicLong nanos = new AtomicLong();

    private FaultToleranceProbe member(String serverId, String group, Secret secret) {
        Member self = Member.newBuilder()
                .setClusterId("c")
                .setGroup(group)
                .setServerId(serverId)
                .build();
        return new FaultToleranceProbe(self, new ProbeCodec(secret), true, nanos::get);
    }

    private FaultToleranceProbe active(long sinceMillis, Secret secret) {
        FaultToleranceProbe probe = member("since" + sinceMillis, "g", secret);
        probe.become(Member.State.ACTIVE, 0, sinceMillis);
        return probe;
    }

    private FaultToleranceProbe candidate(String serverId, int priority) {
        FaultToleranceProbe probe = member(serverId, "g", Secret.NONE);
        probe.become(Member.State.CANDIDATE, priority, 0);
        return probe;
    }

    private void probeAtRoute(FaultToleranceProbe asking, FaultToleranceProbe asked, int times) {
        for (int i = 0; i < times; i++) {
            nanos.addAndGet(INTERVAL.toNanos());
            asked.onMessage(asking.newRequest(), "").ifPresent(reply -> asking.onRouteReply(reply, "b:6222"));
        }
    }

    private void probeThroughNats(FaultToleranceProbe asking, FaultToleranceProbe asked, int times) {
        for (int i = 0; i < times; i++) {
            nanos.addAndGet(INTERVAL.toNanos());
            asked.onMessage(asking.newRequest(), "").ifPresent(reply -> asking.onMessage(reply, ""));
        }
    }

    @Test
    void shouldStopTheLaterOfTwoActiveServersAtTheSecondReport() {
        FaultToleranceProbe senior = active(1, Secret.NONE);
        FaultToleranceProbe junior = active(2, Secret.NONE);

        probeAtRoute(junior, senior, 1);
        assertThat(junior.rivalStoppingActive()).isEmpty();
        probeAtRoute(junior, senior, 1);
        assertThat(junior.rivalStoppingActive()).get().asString().contains("\"since1\" at b:6222", "same store");

        probeAtRoute(senior, junior, 2);
        assertThat(senior.rivalStoppingActive()).isEmpty();
    }

    @Test
    void shouldStopTheEarlierServerIfTheLaterOneHasNoRouteToIt() {
        FaultToleranceProbe senior = active(1, Secret.NONE);
        FaultToleranceProbe junior = active(2, Secret.NONE);

        probeAtRoute(senior, junior, LONG_ENOUGH);

        assertThat(junior.rivalStoppingActive()).isEmpty();
        assertThat(senior.rivalStoppingActive()).isPresent();
    }

    @Test
    void shouldReportButNotStopForWhatAnyClientCouldHaveSent() {
        FaultToleranceProbe server = active(2, Secret.NONE);
        FaultToleranceProbe forged = active(1, Secret.NONE);

        probeThroughNats(forged, server, LONG_ENOUGH);

        assertThat(server.rivalStoppingActive()).isEmpty();
        assertThat(server.anyRival(false)).isPresent();
    }

    @Test
    void shouldIgnoreAReplyOfAClientThatCannotSeeTheRequests() {
        FaultToleranceProbe server = active(2, Secret.NONE);
        FaultToleranceProbe forged = active(1, Secret.NONE);

        for (int i = 0; i < LONG_ENOUGH; i++) {
            nanos.addAndGet(INTERVAL.toNanos());
            var unused = server.newRequest();
            forged.onMessage(active(3, Secret.NONE).newRequest(), "").ifPresent(reply -> server.onMessage(reply, ""));
        }

        assertThat(server.anyRival(false)).isEmpty();
    }

    @Test
    void shouldStopTheLaterServerThroughNatsAlsoWithoutASecret() {
        FaultToleranceProbe senior = active(1, Secret.NONE);
        FaultToleranceProbe junior = active(2, Secret.NONE);

        probeThroughNats(junior, senior, 2);
        probeThroughNats(senior, junior, 2);

        assertThat(junior.rivalStoppingActive()).isPresent();
        assertThat(senior.rivalStoppingActive()).isEmpty();
    }

    @Test
    void shouldStopThroughNatsOnlyForARivalWithTheSecret() {
        FaultToleranceProbe server = active(2, SECRET);

        probeThroughNats(server, active(1, Secret.NONE), LONG_ENOUGH);
        assertThat(server.anyRival(false)).isEmpty();

        probeThroughNats(server, active(1, SECRET), 2);
        assertThat(server.rivalStoppingActive()).isPresent();
    }

    @Test
    void shouldNotCountAReplayedReply() {
        FaultToleranceProbe server = active(2, SECRET);
        byte[] recorded = active(1, SECRET).onMessage(server.newRequest(), "").orElseThrow();

        for (int i = 0; i < LONG_ENOUGH; i++) {
            var unused = server.onMessage(recorded, "");
            assertThat(server.rivalStoppingActive()).isEmpty();
            nanos.addAndGet(INTERVAL.toNanos());
        }
    }

    @Test
    void shouldLetAnUnverifiedClaimRefuseAStartButNotATakeover() {
        FaultToleranceProbe candidate = candidate("a", 0);

        probeThroughNats(active(1, Secret.NONE), candidate, LONG_ENOUGH);

        assertThat(candidate.rivalRefusingCandidate(false)).isPresent();
        assertThat(candidate.rivalRefusingCandidate(true)).isEmpty();
        assertThat(candidate.anyRival(true)).isEmpty();
    }

    @Test
    void shouldLetATakeoverWaitForTheOldOwnerToStop() {
        FaultToleranceProbe candidate = candidate("a", 2);

        probeAtRoute(candidate, active(1, Secret.NONE), 2);
        assertThat(candidate.anyRival(true)).isPresent();
        assertThat(candidate.rivalRefusingCandidate(true)).isEmpty();

        nanos.addAndGet(ActiveServerTracker.MEMORY.toNanos());
        assertThat(candidate.anyRival(true)).isEmpty();
    }

    @Test
    void shouldPreferTheCandidateWithTheHigherPriority() {
        FaultToleranceProbe empty = candidate("a", 0);
        FaultToleranceProbe withData = candidate("b", 1);

        probeAtRoute(empty, withData, 1);
        probeAtRoute(withData, empty, 1);

        assertThat(empty.rivalRefusingCandidate(false)).isPresent();
        assertThat(withData.rivalRefusingCandidate(false)).isEmpty();
    }

    @Test
    void shouldIgnoreOtherGroupsAndBytesThatAreNoProbe() {
        FaultToleranceProbe candidate = candidate("a", 0);
        FaultToleranceProbe partition = member("b", "other", Secret.NONE);
        partition.become(Member.State.ACTIVE, 0, 1);

        assertThat(candidate.onMessage(partition.newRequest(), "")).isEmpty();
        assertThat(candidate.onMessage(new byte[] {-1, 2, 3}, "")).isEmpty();
        assertThat(candidate.anyRival(false)).isEmpty();
    }
}
