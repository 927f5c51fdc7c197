package io.stanchion.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.stanchion.gateway.core.EventLoopIteration;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.node.peer.ForwardedDeliveries;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.proto.peer.PrefetchFrame;
import io.stanchion.proto.peer.PrefetchedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UncommittedAcksTest {
    private static final int HALF_POOL_BYTES = (int) MemoryPlan.ofWholeHeap().bytes(MemoryPool.UNCOMMITTED_ACKS) / 2;

    private static final String INBOX = "_INBOX.stan-ack-c.s1";

    private final List<Runnable> tasks = new ArrayList<>();
    private final List<Runnable> later = new ArrayList<>();
    private final List<StanAcks> sent = new ArrayList<>();
    private final List<StanAcks> queued = new ArrayList<>();
    private final List<Runnable> commits = new ArrayList<>();
    private boolean isLeaderKnown = true;
    private int pollRequests;
    private final Router router = new Router();
    private final PrefetchBuffers prefetchBuffers =
            new PrefetchBuffers(account -> router, new ForwardedDeliveries("a", () -> 0), () -> 0);
    private final MemoryPlan plan = MemoryPlan.ofWholeHeap();
    private final LimitCounters limitCounters = plan.limitCounters();
    private final UncommittedAcks book = new UncommittedAcks(
            new UncommittedAcks.LeaderPath() {
                @Override
                public boolean execute(Runnable task) {
                    return isLeaderKnown && tasks.add(task);
                }

                @Override
                public void executeSoon(Runnable task) {
                    later.add(task);
                }

                @Override
                public void enqueue(StanAcks acks, Runnable onCommitted) {
                    queued.add(acks);
                    commits.add(onCommitted);
                }

                @Override
                public void flush() {
                    sent.addAll(queued);
                    queued.clear();
                }
            },
            prefetchBuffers,
            plan,
            () -> pollRequests++);

    private void runTasks() {
        List<Runnable> due = List.copyOf(tasks);
        tasks.clear();
        due.forEach(Runnable::run);
    }

    private static List<String> texts(StanAcks frame) {
        return frame.getAcksList().stream()
                .map((AckProto ack) -> ack.getAckInbox() + ": " + ack.getRangesList())
                .sorted()
                .toList();
    }

    @Test
    void shouldMergeWhatArrivesBeforeTheFrameIsSentIntoRangesInWhateverOrderItComes() {
        for (long sequence : new long[] {7, 3, 12, 5, 4, 7, 13, 3, 6}) {
            book.ack(INBOX, sequence, "");
        }
        book.ack("other", Long.MAX_VALUE, "");
        book.ack("other", Long.MAX_VALUE - 1, "");
        assertThat(tasks).as("one hand-over").hasSize(1);
        runTasks();

        assertThat(sent).hasSize(1);
        assertThat(texts(sent.get(0)))
                .containsExactly(INBOX + ": [3, 4, 12, 1]", "other: [" + (Long.MAX_VALUE - 1) + ", 1]");
    }

    @Test
    void shouldLimitTheFramesThatNoLeaderCommitsAndSendTheOtherAcksAfterACommit() {
        int acks = 50_000;
        for (int sequence = 1; sequence <= acks; sequence++) {
            book.ack(INBOX, sequence, "");
            runTasks();
        }
        int frames = sent.size();
        assertThat(frames).isLessThan(HALF_POOL_BYTES / 256);

        commits.forEach(Runnable::run);
        book.poll();
        runTasks();

        assertThat(sent).hasSize(frames + 1);
        assertThat(texts(sent.get(frames))).containsExactly(INBOX + ": " + List.of(frames + 1, acks - frames - 1));
    }

    @Test
    void shouldSendTheAcksOfAUserWithTheNextPollWhileThoseOfAnotherFillTheFrames() {
        for (int i = 0; i < 3_000; i++) {
            book.ack("x".repeat(4_000) + i, 1, "flooding");
            runTasks();
        }
        book.poll();
        runTasks();
        sent.clear();

        book.ack("x".repeat(5_000), 1, "flooding");
        book.ack(INBOX, 1, "other");
        book.poll();
        runTasks();

        assertThat(sent).hasSize(1);
        assertThat(texts(sent.get(0))).containsExactly(INBOX + ": [1, 0]");
    }

    @Test
    void shouldSendAllAcksOfAnEventLoopsTurnTogether() throws Exception {
        DefaultEventLoop loop = new DefaultEventLoop();
        try {
            List<Integer> handOvers = new ArrayList<>();
            loop.submit(() -> {
                        EventLoopIteration.begin(loop);
                        book.ack(INBOX, 1, "");
                        runTasks(); // as another thread could
                        book.ack(INBOX, 2, "");
                        handOvers.add(tasks.size());
                    })
                    .get();
            loop.submit(() -> handOvers.add(tasks.size())).get();
            runTasks();

            assertThat(handOvers).containsExactly(0, 1);
            assertThat(sent).hasSize(1);
            assertThat(texts(sent.get(0))).containsExactly(INBOX + ": [1, 1]");
        } finally {
            var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }

    /** A subscriber that has its next message already does not wait for the leader. */
    @Test
    void shouldSendAcksTogetherWhileTheSubscriberIsServedFromItsBuffer() {
        router.subscribe(Subject.of("inbox"), null, SubscriptionScope.CLUSTER, message -> true);
        PrefetchFrame.Builder frame = PrefetchFrame.newBuilder()
                .setNumber(9)
                .setAckInbox(INBOX)
                .setInbox("inbox")
                .setWindow(1)
                .setDeliverUntil(1);
        for (int i = 1; i <= 30; i++) {
            frame.addMessages(PrefetchedMessage.newBuilder().setSequence(i));
        }
        prefetchBuffers.onFrame(frame.build());
        book.ack(INBOX, 1, "");
        book.ack(INBOX, 2, "");
        assertThat(tasks).isEmpty();
        assertThat(later).hasSize(1);
        later.remove(0).run();
        runTasks();
        assertThat(sent.get(0).getAcks(0).getRangesList()).containsExactly(1L, 1L);
        assertThat(sent.get(0).getAcks(0).getDeliveredUntil()).isEqualTo(3);

        for (int i = 3; i <= 16; i++) {
            book.ack(INBOX, i, "");
        }
        assertThat(tasks).as("the buffer is running out").hasSize(1);
    }

    @Test
    void shouldLimitTheBytesOfInboxNamesWhileThereIsNoLeader() {
        isLeaderKnown = false;
        book.ack(INBOX, 1, "");
        for (int i = 0; i < 10_000; i++) {
            book.ack(i + "x".repeat(4_000), 1, "");
        }
        book.ack(INBOX, 2, "");

        assertThat(book.uncommitted(INBOX).getRangesList()).containsExactly(1L, 1L);
        book.answerNewLeader(2);
        assertThat(sent.get(0).getSerializedSize()).isLessThan(HALF_POOL_BYTES);
        assertThat(limitCounters.count(Limit.UNCOMMITTED_ACKS)).isPositive();
    }

    @Test
    void shouldLimitTheScatteredAcksOfOneSubscriptionWhileThereIsNoLeader() {
        isLeaderKnown = false;
        for (long i = 1; i <= 1_000_000; i++) {
            book.ack(INBOX, 2 * i, "ann");
        }

        book.answerNewLeader(2);

        assertThat(sent.get(0).getAcks(0).getRangesCount())
                .as("two numbers for each ack")
                .isBetween(2 * 250_000, HALF_POOL_BYTES / Long.BYTES);
    }

    @Test
    void shouldKeepTheAcksOfAUserWhileAnotherOneFloodsANodeWithoutALeader() {
        isLeaderKnown = false;
        book.ack("flood", 1, "eve");
        for (int i = 0; i < 2_000; i++) {
            book.ack(i + "x".repeat(4_000), 1, "eve");
        }
        for (int i = 1; i <= HALF_POOL_BYTES / Long.BYTES; i++) {
            book.ack("flood", i, "eve");
        }

        String inbox = "y".repeat(4_000);
        book.ack(inbox, 1, "ann");

        assertThat(book.uncommitted(inbox).getRangesList()).isNotEmpty();
    }

    @Test
    void shouldTellTheLeaderOfAnAnsweredSubscribe() {
        book.onSubscribeAnswered(INBOX);
        runTasks();
        assertThat(sent)
                .containsExactly(StanAcks.newBuilder().setAnswered(INBOX).build());
    }

    @Test
    void shouldAnswerANewLeaderWithAllThatIsNotRecordedAndMarkTheEnd() {
        book.ack(INBOX, 1, "");
        runTasks();
        book.ack(INBOX, 2, ""); // not sent yet

        book.answerNewLeader(5);
        assertThat(sent).extracting(StanAcks::getAnswersTerm).containsExactly(0L, 5L);
        assertThat(texts(sent.get(1))).containsExactly(INBOX + ": [2, 0]");
        runTasks();
        assertThat(sent).as("nothing is left to send").hasSize(2);
    }

    @Test
    void shouldTellWhichAcksOfASubscriptionAreNotRecorded() {
        book.ack(INBOX, 1, "");
        book.ack("other", 2, "");
        runTasks();
        book.ack(INBOX, 2, "");
        assertThat(book.uncommitted(INBOX).getRangesList()).containsExactly(1L, 1L);

        assertThat(book.uncommitted(10)).hasSize(2);
        assertThat(book.uncommitted(1)).hasSize(1);

        commits.get(0).run();
        assertThat(book.uncommitted(INBOX).getRangesList()).containsExactly(2L, 0L);
        assertThat(book.uncommitted("other").getRangesList()).isEmpty();
    }

    @Test
    void shouldAskForPollsOnlyWhileAcksAreInNoCall() {
        assertThat(book.poll()).isFalse();

        isLeaderKnown = false;
        book.ack(INBOX, 1, "");
        assertThat(pollRequests).isOne();
        assertThat(book.poll()).isTrue();

        isLeaderKnown = true;
        book.poll();
        runTasks();
        assertThat(book.poll()).isFalse();

        book.reportDelivered(INBOX, new PrefetchBuffers.Delivered(7, 1, true, true));
        assertThat(pollRequests).isEqualTo(2);
    }

    @Test
    void shouldWaitForALeader() {
        isLeaderKnown = false;
        book.ack(INBOX, 1, "");
        book.ack(INBOX, 2, "");
        book.poll();
        assertThat(sent).isEmpty();

        isLeaderKnown = true;
        book.poll();
        runTasks();
        assertThat(texts(sent.get(0))).containsExactly(INBOX + ": [1, 1]");
    }

    @Test
    void shouldAnswerARecallAtOnceWhileOtherAcksWaitForThePoll() {
        for (int sequence = 1; sent.size() == sequence - 1; sequence++) {
            book.ack(INBOX, sequence, "");
            runTasks();
        }
        sent.clear();

        book.reportDelivered("A S C", new PrefetchBuffers.Delivered(7, 1, true, true));
        runTasks();

        assertThat(sent).flatExtracting(StanAcks::getAcksList).anyMatch(ack -> ack.getPrefetch() == 7);
    }

    @Test
    void shouldNotWaitForATaskThatWasDroppedWithItsThread() {
        book.ack(INBOX, 1, "");
        tasks.clear();
        book.ack(INBOX, 2, "");
        assertThat(tasks).isEmpty();

        book.poll();
        runTasks();
        assertThat(texts(sent.get(0))).containsExactly(INBOX + ": [1, 1]");
    }
}
