package io.stanchion.chaos.isolation;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.chaos.cluster.ClusterPlan;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.SeededTest;
import io.stanchion.testkit.Suite;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Beside a hostile account, a bystander with a timeout of 5 s gets no error and loses nothing, and there is no election. Three packaged nodes with a
 * heap of 1 GB.
 */
@InSuite(Suite.RESOURCES)
class IsolationIT {
    private static final int SEARCH_STEPS = Integer.getInteger("attack.steps", 8);

    private static ProcessCluster cluster;
    private static Probes probes;
    private static MachineStalls stalls;
    private static int attacks;
    private static final List<Outcome> outcomes = new ArrayList<>();

    private record Outcome(Attack attack, Observation.Wait longest) {
        long waitNanos() {
            return longest.nanos();
        }

        @Override
        public String toString() {
            return longest + " during " + attack;
        }
    }

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = new ProcessCluster(ClusterPlan.ofSize(ProcessCluster.newDirectory("stanchion-test-"), 3)
                .withTls()
                .withStreamingSettings("account: " + Accounts.BYSTANDER));
        cluster.nodes().forEach(node -> node.changeConfiguration(text -> text + Accounts.configuration()));
        cluster.startAll();
        cluster.awaitReady(TIMEOUT);
        stalls = new MachineStalls(cluster.directory().resolve("stalls"));
        probes = new Probes(cluster);
        await().until(probes::isWarm);
        System.out.println("cold, without an attack: " + probes.observe().longestWait());
    }

    @AfterAll
    static void stopCluster() throws Exception {
        outcomes.stream()
                .max(Comparator.comparingLong(Outcome::waitNanos))
                .ifPresent(worst -> System.out.println("longest wait of all attacks: " + worst));
        cluster.close();
        stalls.stop();
        probes.stop();
    }

    /** One attack for each known way to stall the bystander, or those in {@code -Dattack}, separated by commas. */
    static Stream<Attack> regressions() {
        String known = """
                LIMITS/MANY_SUBJECTS/PULL_CONSUMERS/MANY_UNMATCHED/CREATE_CONSUMER/ONE_AT_LEADER
                LIMITS/LARGE_MESSAGES/NONE/ALL/PLAIN_PUBLISH/ONE_AT_LEADER
                LIMITS/PURGED_SUBJECTS/NONE/WILDCARD/EXPECTED_SEQUENCE/ONE_AT_LEADER
                LIMITS/PURGED_SUBJECTS/NONE/WILDCARD/EXPECTED_SEQUENCE/MANY_AT_EACH_NODE
                INTEREST/DEEP_SUBJECTS/PULL_CONSUMERS/DEEP_UNMATCHED/PUBLISH/ONE_AT_FOLLOWER
                SOURCED/FEW/NONE/ALL/PUBLISH/ONE_AT_LEADER
                LIMITS/FEW/SUBSCRIPTIONS/ALL/PUBLISH/ONE_AT_FOLLOWER
                EXPIRING/PURGED_SUBJECTS/QUEUE_GROUPS/ALL/PURGE/MANY_AT_EACH_NODE
                LIMITS/LARGE_MESSAGES/SUBSCRIPTIONS/MANY_UNMATCHED/PUBLISH/MANY_AT_EACH_NODE
                LAST_VALUE/MANY_SUBJECTS/REDELIVERIES/DEEP_UNMATCHED/PURGE/MANY_AT_EACH_NODE
                WORK_QUEUE/MANY_SUBJECTS/SUBSCRIPTIONS/DEEP_UNMATCHED/GET_LAST/MANY_AT_EACH_NODE
                LIMITS/FEW/QUEUE_GROUPS/MANY_UNMATCHED/ROLLUP/MANY_AT_EACH_NODE
                WORK_QUEUE/LARGE_MESSAGES/SUBSCRIPTIONS/MANY_UNMATCHED/CREATE_STREAM/MANY_AT_EACH_NODE
                CROWDED/FEW/NONE/WILDCARD/CREATE_STREAM/ONE_AT_LEADER
                CROWDED/FEW/NONE/WILDCARD/CREATE_STREAM/MANY_AT_EACH_NODE
                """;
        return System.getProperty("attack", known).replace(',', '\n').lines().map(Attack::parse);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("regressions")
    void shouldServeTheBystanderDuringAKnownAttack(Attack attack) throws Exception {
        assertHarmless(attack);
    }

    /** Hill climbing: the first half of the steps tries random attacks, and the second half changes one part of the worst attack so far. */
    @SeededTest
    void shouldServeTheBystanderDuringTheWorstAttackThatASearchFinds(long seed) throws Exception {
        Random random = new Random(seed);
        Outcome worst = assertHarmless(Attack.random(random));
        for (int step = 1; step < SEARCH_STEPS; step++) {
            Outcome next =
                    assertHarmless(step < SEARCH_STEPS / 2 ? Attack.random(random) : worst.attack.mutate(random));
            if (next.waitNanos() > worst.waitNanos()) {
                worst = next;
            }
        }
    }

    private static Outcome assertHarmless(Attack attack) throws Exception {
        new Attacker(attack, cluster, Accounts.attacker(attacks++)).run();
        Observation observation = probes.observe();
        Outcome outcome = new Outcome(attack, observation.longestWait());
        outcomes.add(outcome);
        System.out.println("longest wait: " + outcome + "; elections: " + observation.elections());
        List<String> violations = observation.violations(stalls.read());
        for (NodeProcess node : cluster.nodes()) {
            if (!violations.isEmpty()) {
                System.out.println("log of node " + node.id() + ": " + node.logTail());
            }
            assertThat(node.isAlive())
                    .as(() -> attack + " has stopped a node:\n" + node.logTail())
                    .isTrue();
        }
        assertThat(violations).as("repeat with -Dattack=%s", attack).isEmpty();
        return outcome;
    }
}
