package io.stanchion.node.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.node.config.DiscoveryConfig;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.NodeReport;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** This is node 1. The last digit of a port says which node answers there; nobody answers at port 9. */
class FoundingRuleTest {
    private static final HostPort SELF = new HostPort("127.0.0.1", 1);

    private final DiscoveredNodes sightings = new DiscoveredNodes();
    private boolean isJetStreamCluster = true;
    private List<String> foundsWithout = List.of();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNeedAllSeedsButThoseThatAnOperatorNames(boolean isJetStreamCluster) {
        this.isJetStreamCluster = isJetStreamCluster;
        assertThat(withSeeds(1, 2, 9).obstacleToUnanimity(SELF, 0))
                .contains("the route 127.0.0.1:9")
                .endsWith("-cluster_bootstrap_without 127.0.0.1:9");

        foundsWithout = List.of("127.0.0.1:9");
        assertThat(withSeeds(1, 2, 9).obstacleToUnanimity(SELF, 0)).isEmpty();
    }

    @Test
    void shouldCountNodesAndNotTheirNames() {
        assertThat(withSeeds(1, 11, 21).obstacleToUnanimity(SELF, 0)).contains("2 more node");
        assertThat(withSeeds(2, 12, 22, 32).nodesExpected(0)).isEqualTo(2);
        FoundingRule three = withSeeds(2, 12, 22, 3, 13, 23);
        assertThat(three.nodesExpected(0)).isEqualTo(3);
        assertThat(three.obstacleToUnanimity(SELF, 0)).isEmpty();
    }

    @Test
    void shouldWaitForWhatASeedAwaitsAndForTheNodesThatItHasMet() {
        FoundingRule rule = withSeeds(2);
        sightings.add(node(2).setAwaited("its route").build(), 0);
        assertThat(rule.obstacleToUnanimity(SELF, 0)).endsWith("is waiting for its route");

        sightings.add(
                node(2).addContacts(node(1).getSelf())
                        .addContacts(node(3).getSelf())
                        .build(),
                0);
        assertThat(rule.obstacleToUnanimity(SELF, 0)).contains("an answer from 127.0.0.1:3");

        sightings.add(node(3).build(), 0);
        assertThat(rule.obstacleToUnanimity(SELF, 0)).isEmpty();
    }

    @Test
    void shouldReportASilentNodeThatMayHaveFoundedTheCluster() {
        sightings.add(node(0).setCandidate(true).build(), -DiscoveredNodes.RECENT_NANOS);
        assertThat(withSeeds(2).awaited(0)).contains("may have founded");
    }

    @Test
    void shouldNotLowerTheSizeWhenNodesFallSilent() {
        FoundingRule rule = withSeeds(2, 3);

        assertThat(rule.nodesExpected(0)).isEqualTo(3);
        assertThat(rule.nodesExpected(2 * DiscoveredNodes.RECENT_NANOS)).isEqualTo(3);
    }

    private FoundingRule withSeeds(int... ports) {
        List<HostPort> seeds = IntStream.of(ports)
                .mapToObj(port -> new HostPort(SELF.host(), port))
                .toList();
        DiscoveryDialler dialer = new DiscoveryDialler((host, port) -> answerAt(port), report -> false);
        dialer.dial(Set.copyOf(seeds), Set.of());
        await().until(() -> dialer.hasTried(Set.copyOf(seeds)));
        seeds.stream()
                .flatMap(seed -> dialer.answersAt(seed).stream())
                .filter(answer -> !answer.getDirectoryId().equals("1"))
                .forEach(answer -> sightings.add(answer, 0));
        return new FoundingRule(
                new DiscoveryConfig(true, seeds, true, isJetStreamCluster, foundsWithout, 0, 0),
                () -> "1",
                dialer,
                sightings);
    }

    private static NodeReport answerAt(int port) throws IOException {
        if (port == 9) {
            throw new IOException("connection refused");
        }
        return node(port % 10).build();
    }

    private static NodeReport.Builder node(int number) {
        return NodeReport.newBuilder()
                .setDirectoryId(String.valueOf(number))
                .setSelf(Member.newBuilder().setHost(SELF.host()).setPeerPort(number));
    }
}
