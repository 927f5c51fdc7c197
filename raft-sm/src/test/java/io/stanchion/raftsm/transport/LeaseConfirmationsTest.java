package io.stanchion.raftsm.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.Test;

class LeaseConfirmationsTest {
    private final LeaseConfirmations confirmations = new LeaseConfirmations();

    @Test
    void theLatestSendTimeCountsWheneverTheReplyIsRead() {
        reply("b", AppendResult.SUCCESS, 20);
        reply("b", AppendResult.SUCCESS, 10);
        assertTrue(isConfirmedAfter(19));
        assertFalse(isConfirmedAfter(20));
    }

    @Test
    void rejectionsAndNonVotersDoNotCount() {
        reply("b", AppendResult.NOT_LEADER, 20);
        reply("joining", AppendResult.SUCCESS, 20);
        assertFalse(isConfirmedAfter(10));
    }

    private void reply(String follower, AppendResult result, long sentNanos) {
        confirmations.onReply(RaftPeerId.valueOf(follower), result, Timestamp.valueOf(sentNanos));
    }

    private boolean isConfirmedAfter(long nanos) {
        List<RaftPeer> voters = Stream.of("a", "b", "c")
                .map(id -> RaftPeer.newBuilder().setId(id).build())
                .toList();
        return confirmations.hasMajority(RaftPeerId.valueOf("a"), voters, Timestamp.valueOf(nanos));
    }
}
