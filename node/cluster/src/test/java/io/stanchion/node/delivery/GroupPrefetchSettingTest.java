package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.command.SettingsProto;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.effect.Effect;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A queue group with a backlog, whose member takes one message at a time and acknowledges it at once. */
class GroupPrefetchSettingTest {
    private static final int MESSAGES = 100;

    private final LeaderFixture leader = new LeaderFixture();

    @Test
    void shouldPrefetchForAFastMemberOnlyWhileTheSettingAllowsIt() {
        LeaderSettings settings = leader.settings(SettingsProto.getDefaultInstance());
        leader.term.reconfigure(settings.withQueueGroupPrefetch(false));
        leader.prefetchNode = "b";
        for (int i = 1; i <= MESSAGES; i++) {
            leader.store(i, "", "x");
        }
        List<MsgProto> received = leader.subscribe("inbox");
        leader.perform(new Effect.TermBegun(0, List.of()));
        leader.perform(new Effect.MemberChanged(
                new ConsumerState(1, 9, "orders", 1, MESSAGES, "", "workers", 0, 4_096),
                new MemberState(1, 1, "inbox", "ack.1", 1, 30 * SECOND, true, false, null)));
        leader.acknowledge(1, 1, 1, 1);
        leader.acknowledge(1, 2, 2, 2);

        assertThat(leader.stocked).isEmpty();
        assertThat(received).extracting(MsgProto::getSequence).containsExactly(1L, 2L, 3L);

        leader.term.reconfigure(settings);
        leader.acknowledge(1, 3, 3, 3);

        assertThat(leader.stocked).isNotEmpty();
    }
}
