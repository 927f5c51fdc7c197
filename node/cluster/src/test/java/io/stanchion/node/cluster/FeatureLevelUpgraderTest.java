package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.peer.PeerVersion;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.TickProto;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** When a cluster may use what is new in a version. The cluster begins below the first level, as if that were new. */
class FeatureLevelUpgraderTest {
    private static final CommandProto TICK =
            CommandProto.newBuilder().setTick(TickProto.getDefaultInstance()).build();
    private static final PeerVersion NEW = new PeerVersion("0.1.0", 1, 0);
    private static final PeerVersion OLD = new PeerVersion("0.0.9", 0, 0);

    private final TreeMap<String, PeerVersion> programs = new TreeMap<>();
    private final Deque<CommandProto> proposed = new ArrayDeque<>();
    private Runnable onAnswer = () -> {};
    private boolean isLeading = true;
    private int present;
    private List<String> members = List.of("a", "b", "c");
    private final FeatureLevelUpgrader level = new FeatureLevelUpgrader(
            () -> members,
            node -> programs.getOrDefault(node, PeerVersion.UNKNOWN),
            () -> present,
            () -> isLeading,
            (command, answered) -> {
                proposed.add(command);
                onAnswer = answered;
            });

    @Test
    void shouldRaiseTheLevelWhenAllMembersKnowIt() {
        programs.put("a", NEW);
        programs.put("b", NEW);
        level.poll();
        assertThat(proposed).as("c is not connected").isEmpty();
        programs.put("c", OLD);
        level.poll();
        assertThat(proposed).as("c is old").isEmpty();

        programs.put("c", NEW);
        level.poll();
        assertThat(proposed.remove().getRaiseFeatureLevel().getVersion()).isEqualTo("0.1.0");
        level.poll();
        assertThat(proposed).as("the answer is not there yet").isEmpty();

        onAnswer.run();
        level.poll();
        assertThat(proposed).as("it was refused").hasSize(1);
        onAnswer.run();
        present = 1;
        level.poll();
        assertThat(proposed).hasSize(1);
    }

    @Test
    void shouldLeaveItToTheLeader() {
        List.of("a", "b", "c").forEach(node -> programs.put(node, NEW));
        isLeading = false;
        level.poll();
        assertThat(proposed).isEmpty();
    }

    @Test
    void shouldSayWhatANewCommandWaitsFor() {
        programs.put("a", NEW);
        programs.put("b", OLD);
        assertThat(level.rejectionReason(TICK))
                .isEqualTo(
                        "all nodes must run version 0.1.0 or a later one for this; node b runs 0.0.9, node c does not"
                                + " answer");
        programs.put("b", NEW);
        programs.put("c", NEW);
        assertThat(level.rejectionReason(TICK)).endsWith("try again in a moment");
        present = 1;
        assertThat(level.rejectionReason(TICK)).isEmpty();
    }

    @Test
    void shouldNotClaimThatAllNodesAreNewBeforeItKnowsThem() {
        members = List.of();
        assertThat(level.rejectionReason(TICK))
                .isEqualTo("all nodes must run version 0.1.0 or a later one for this, and this node has not heard yet"
                        + " which nodes there are; try again in a moment");
        level.poll();
        assertThat(proposed).isEmpty();
    }
}
