package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.delivery.state.ConsumerSnapshot;
import io.stanchion.raftsm.delivery.state.ConsumerSnapshot.MemberSnapshot;
import io.stanchion.raftsm.delivery.state.ConsumerState;
import io.stanchion.raftsm.delivery.state.MemberState;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.effect.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A new leader takes over a queue group whose members have messages that the former leader has reported as unsent. */
class QueueGroupTakeOverTest {
    private static final int WINDOW = 10;
    private static final long ACK_WAIT = 30 * SECOND;

    private final LeaderFixture leader = new LeaderFixture();

    @Test
    void shouldNotPassTheMessagesOfAllMembersToTheFirst() {
        assertThat(takeOver(1, 1, 1, 1)).containsExactly(1, 1, 1, 1);
    }

    @Test
    void shouldSpreadUnequalSharesEvenly() {
        assertThat(takeOver(1, 1, 5, 1)).containsExactly(2, 2, 2, 2);
    }

    /** Takes the number of unsent messages of each member, and returns how many each has received. */
    private List<Integer> takeOver(int... unsent) {
        int last = IntStream.of(unsent).sum();
        for (long sequence = 1; sequence <= last; sequence++) {
            leader.store(sequence, "", "a");
        }
        List<List<MsgProto>> inboxes = new ArrayList<>();
        List<MemberSnapshot> members = new ArrayList<>();
        long first = 1;
        for (int id = 1; id <= unsent.length; id++) {
            inboxes.add(leader.subscribe("inbox." + id));
            MemberState member =
                    new MemberState(id, id, "inbox." + id, "ack." + id, WINDOW, ACK_WAIT, true, false, null);
            Range pending = new Range(first, first + unsent[id - 1] - 1, leader.now() + ACK_WAIT, 0, 1);
            members.add(new MemberSnapshot(member, List.of(pending.unsent())));
            first = pending.last() + 1;
        }
        ConsumerState group = new ConsumerState(1, 9, "orders", 1, last, "", "workers", last, last);
        leader.perform(new Effect.TermBegun(
                0, List.of(new ConsumerSnapshot(group, last, List.of(), SequenceRanges.EMPTY, members))));
        leader.pass(SECOND);
        return inboxes.stream().map(List::size).toList();
    }
}
