package io.stanchion.node.raft;

import io.stanchion.limit.LimitCounters;
import java.util.ArrayList;
import java.util.List;

/** A log whose thread is the test, on a clock of its own, with a leader that answers when the test wants it. */
abstract class LogFixture {
    static final long MILLI = 1_000_000L;
    static final long SECOND = 1_000 * MILLI;

    final LimitCounters limitCounters = new LimitCounters();
    final ManualBatchSubmitter leader = new ManualBatchSubmitter();
    final TestIncarnation incarnation = new TestIncarnation(4);
    long now = 77 * SECOND;
    BatchingProposer log = newLog(new BatchSettings(1_000, 10, 3, 0, 10_000, 25_000, false, 32 << 20));

    BatchingProposer newLog(BatchSettings settings) {
        return new BatchingProposer("a", incarnation, settings, leader, () -> now, (what, cause) -> {}, limitCounters);
    }

    TestPublication publish(String text) {
        TestPublication publication = new TestPublication("orders", "me", text);
        log.publish(publication);
        return publication;
    }

    /** Each in a batch of its own. */
    List<TestPublication> publishAndTurn(int count) {
        List<TestPublication> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(publish("m" + i));
            turn();
        }
        return all;
    }

    void turn() {
        while (log.runOnce()) {
            // something moved, and something else may follow
        }
    }

    void pass(long nanos) {
        now += nanos;
        turn();
    }
}
