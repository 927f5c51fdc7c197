package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.TickProto;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The heap that work takes while there is no leader. */
class ProposalMemoryQuotaTest extends LogFixture {
    @Test
    void shouldCountTheObjectsOfSmallItems() {
        log = newLog(new BatchSettings(1_000, 10, 3, 0, 1 << 20, 25_000, false, 32 << 20));
        int count = 0;
        for (; !log.isSaturated(); count++) {
            publish("");
        }
        assertThat(count).isBetween(1_000, 3_000);

        leader.isKnown = false;
        pass(30 * SECOND);
        assertThat(log.isSaturated()).isFalse();
    }

    @Test
    void shouldRefuseClientsButNotTheLeaderWhenPausingWasNotEnough() {
        CommandProto large = Commands.closeSession("x".repeat(1 << 20)); // shared, so the test needs little heap
        List<ReplyProto> replies = new ArrayList<>();
        long ceiling = 32 << 20;
        for (long bytes = 0; bytes < 2 * ceiling; bytes += large.getSerializedSize()) {
            log.append(ReplicatedLog.NO_CHANNEL, large, replies::add);
        }
        assertThat(log.bufferedBytes()).isBetween(ceiling * 3 / 4, ceiling * 5 / 4); // the maximum heap can vary
        assertThat(replies).extracting(reply -> reply.getRefusal().getCode()).containsOnly(Refusal.Code.OVERLOADED);
        assertThat(publish("a").answers).containsExactly("stan: the server is overloaded, try again later");

        replies.clear();
        log.append(
                ReplicatedLog.NO_CHANNEL,
                CommandProto.newBuilder()
                        .setTick(TickProto.getDefaultInstance())
                        .build(),
                replies::add);
        assertThat(replies).isEmpty();
    }
}
