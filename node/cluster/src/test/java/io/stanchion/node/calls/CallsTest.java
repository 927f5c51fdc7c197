package io.stanchion.node.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.fair.QueryBacklog;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.router.NextHop;
import io.stanchion.limit.Limit;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.node.peer.MeshConnection;
import io.stanchion.proto.jetstream.CatalogBarrier;
import io.stanchion.proto.jetstream.ConsumerReply;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.LeaderFrame;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.NumberedReply;
import io.stanchion.proto.jetstream.PullRequest;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.RecallBarrier;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.raftsm.store.WaitingReader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three nodes whose frames, timers and terms the test moves by hand. Node a leads term 1. */
class CallsTest {
    private static final LeaderRequest QUERY = LeaderRequest.newBuilder()
            .setRead(Query.newBuilder().setStream("S"))
            .build();
    private static final LeaderRequest PULL = consumer(
            ConsumerRequest.newBuilder().setPull(PullRequest.newBuilder().setBatch(1)));
    private static final LeaderRequest ACKS =
            consumer(ConsumerRequest.newBuilder().addAcked(1).addAcked(1));
    private static final LeaderRequest BARRIER = LeaderRequest.newBuilder()
            .setBarrier(CatalogBarrier.getDefaultInstance())
            .build();

    private final Map<String, Node> nodes = new TreeMap<>();
    private final Deque<Runnable> inTransit = new ArrayDeque<>();
    private final Queue<Due> timers = new PriorityBlockingQueue<>(16, Comparator.comparingLong(Due::millis));
    private final List<LeaderReply> replies = new ArrayList<>();
    private final List<Long> committed = new ArrayList<>();
    private final Node a = new Node("a");
    private final Node b = new Node("b");
    private final Node c = new Node("c");
    private volatile long nowMillis;
    private int scheduledTimers;

    private record Slow(BooleanSupplier isAwaited, Runnable answer) {}

    private record Due(long millis, Runnable task) {}

    private static LeaderRequest consumer(ConsumerRequest.Builder request) {
        return LeaderRequest.newBuilder().setConsumer(request).build();
    }

    private final class Node implements LeaderCallTransport, LeaderRequestHandler {
        final String id;
        final LeaderCallForwarder forwarder;
        final LeaderCallServer server;
        final LeaderCallEndpoint endpoint;
        final LeaderCallContext context;
        final ProbeResponder answers;
        final List<ConsumerRequest> received = new ArrayList<>();
        final List<NumberedReply> receivedReplies = new ArrayList<>();
        final List<Long> stanAcks = new ArrayList<>();
        final List<Runnable> commits = new ArrayList<>();
        final List<Runnable> awaitingRecalls = new ArrayList<>();
        boolean isWritable = true;
        MeshConnection connection = new MeshConnection(
                new NextHop.Path() {
                    @Override
                    public boolean isWritable() {
                        return isWritable;
                    }
                },
                new Object());
        String leader = "a";
        long term = 1;
        long applied = 1;
        int announcedCommits;
        boolean isCutOff;
        boolean isSlow;
        final List<Slow> slow = new ArrayList<>();
        QueryReply content;

        Node(String id) {
            this.id = id;
            this.content = QueryReply.newBuilder().addNames(id).build();
            Timers manual = (millis, task) -> {
                scheduledTimers++;
                timers.add(new Due(nowMillis + millis, task));
                return () -> {};
            };
            this.context = new LeaderCallContext(
                    id,
                    this,
                    () -> leader,
                    () -> term,
                    voters -> 2 * voters.size() > nodes.size(),
                    () -> applied,
                    () -> announcedCommits++,
                    manual,
                    () -> nowMillis * 1_000_000,
                    MemoryPlan.ofWholeHeap());
            this.endpoint = new LeaderCallEndpoint(context, this::onStanAcks, 10_000, 1);
            this.server = endpoint.server();
            this.forwarder = endpoint.forwarder();
            server.serveJetStream(this);
            this.answers = new ProbeResponder(context, () -> true);
            nodes.put(id, this);
        }

        @Override
        public Set<String> connected() {
            return nodes.keySet().stream().filter(other -> !other.equals(id)).collect(Collectors.toSet());
        }

        @Override
        public @Nullable MeshConnection connection(String nodeId) {
            return connected().contains(nodeId) ? connection : null;
        }

        @Override
        public void send(String nodeId, LeaderFrame frame) {
            Node to = nodes.get(nodeId);
            if (!isCutOff && !to.isCutOff) {
                inTransit.add(() -> {
                    to.receivedReplies.addAll(frame.getRepliesList());
                    to.endpoint.onFrame(id, frame);
                    to.answers.onFrame(id, frame);
                });
            }
        }

        @Override
        public boolean execute(String nodeId, Runnable task) {
            return inTransit.add(task);
        }

        @Override
        public boolean onConsumerRequest(String account, ConsumerRequest request, Consumer<ConsumerReply> onReply) {
            return received.add(request);
        }

        @Override
        public boolean afterRecalls(String account, String stream, Runnable task) {
            return awaitingRecalls.add(task);
        }

        @Override
        public boolean onQuery(
                String account,
                Query query,
                BooleanSupplier isAwaited,
                Consumer<QueryReply> onReply,
                Runnable readLater) {
            if (isSlow) {
                slow.add(new Slow(isAwaited, () -> onReply.accept(content)));
            } else {
                onReply.accept(content);
            }
            return true;
        }

        @Override
        public QueryReply readIfCached(String account, Query query) {
            return content;
        }

        @Override
        public QueryReply read(
                String account, Query query, BooleanSupplier isInterrupted, WaitingReader.Policy fetching) {
            return content;
        }

        private boolean onStanAcks(String gateway, StanAcks acks, Runnable onCommitted) {
            assertThat(nodes).containsKey(gateway);
            return leader.equals(id) && stanAcks.add(acks.getAcks(0).getRanges(0)) && commits.add(onCommitted);
        }

        void stanAck(long sequence) {
            StanAcks.Builder acks = StanAcks.newBuilder();
            acks.addAcksBuilder().addRanges(sequence).addRanges(0);
            forwarder.enqueue(acks.build(), () -> committed.add(sequence));
            forwarder.flush();
        }

        void call(LeaderRequest request) {
            forwarder.call(request, replies::add);
            pass(0);
        }
    }

    @BeforeEach
    void lead() {
        a.server.onLeaderReady(1);
    }

    private void pass(long millis) {
        long end = nowMillis + millis;
        while (true) {
            if (!inTransit.isEmpty()) {
                inTransit.remove().run();
            } else if (!timers.isEmpty() && timers.element().millis <= end) {
                Due due = timers.remove();
                nowMillis = due.millis;
                due.task.run();
            } else {
                nowMillis = end;
                return;
            }
        }
    }

    /** Node a does not notice. */
    private void electB() {
        for (Node node : List.of(b, c)) {
            node.leader = "b";
            node.term = 2;
        }
        b.server.onLeaderReady(2);
    }

    private List<String> answeredBy() {
        return replies.stream()
                .map(reply -> reply.hasRead()
                        ? reply.getRead().getNames(0)
                        : reply.getFailure().name())
                .toList();
    }

    @Test
    void shouldAnswerQueriesOfTheLeaderAndOfAFollower() {
        c.isCutOff = true;
        a.call(QUERY);
        b.call(QUERY);

        assertThat(answeredBy()).containsExactly("a", "a");
    }

    @Test
    void shouldNotAnswerFromALeaderThatWasReplacedWithoutItsKnowledge() {
        electB();
        c.leader = "a"; // it has voted, and has not heard of the winner yet

        a.call(QUERY);
        c.call(QUERY);
        pass(5_000);

        assertThat(answeredBy()).containsExactly("UNAVAILABLE", "UNAVAILABLE");
    }

    @Test
    void shouldNotCountAnAnswerThatIsOlderThanTheQuery() {
        a.forwarder.call(QUERY, replies::add);
        inTransit.remove().run();
        inTransit.remove().run(); // both followers have answered the probe
        electB();

        a.call(QUERY);
        pass(5_000);

        assertThat(answeredBy()).containsExactly("a", "UNAVAILABLE");
    }

    @Test
    void shouldNotAnswerFromALeaderThatHasVotedInALaterTerm() {
        c.forwarder.call(QUERY, replies::add);
        a.term = 2; // with b, it has elected b; c has not heard of that

        pass(0);

        assertThat(replies).isEmpty();
    }

    @Test
    void shouldNotCountAnAnswerToAProbeOfAnEarlierTerm() {
        a.forwarder.call(QUERY, replies::add);
        List<Runnable> oldProbes = List.copyOf(inTransit);
        inTransit.clear();
        nodes.values().forEach(node -> node.term = 3);
        a.server.onLeaderReady(3);
        oldProbes.forEach(Runnable::run);
        a.isCutOff = true;

        a.forwarder.retry();
        pass(0);

        assertThat(replies).isEmpty();
    }

    @Test
    void shouldProbeOnlyTheFastestFollowerUntilItIsSilent() {
        c.isCutOff = true;
        a.call(QUERY);
        c.isCutOff = false;
        a.forwarder.call(QUERY, replies::add);
        assertThat(inTransit).hasSize(1);
        pass(0);
        assertThat(replies).hasSize(2);

        b.isCutOff = true;
        a.call(QUERY);
        assertThat(replies).hasSize(2);
        pass(ReadIndexProbes.REPEAT_MILLIS);
        a.call(QUERY);
        assertThat(answeredBy()).containsExactly("a", "a", "a", "a");
    }

    @Test
    void shouldNeedThreeOfFiveNodesEvenForTheQueryOfAFollower() {
        List.of(c, new Node("d"), new Node("e")).forEach(node -> node.isCutOff = true);
        b.call(QUERY);
        pass(1_000);
        assertThat(replies).isEmpty();

        c.isCutOff = false;
        pass(1_000);
        assertThat(answeredBy()).containsExactly("a");
    }

    @Test
    void shouldLimitTheRepliesThatWaitForAGatewayThatDoesNotRead() {
        int replyBytes = 512 << 10;
        a.content = QueryReply.newBuilder().addNames("x".repeat(replyBytes)).build();
        a.isWritable = false;
        LeaderFrame.Builder queries = LeaderFrame.newBuilder().setTerm(1);
        for (int i = 0; i < 1_000; i++) {
            queries.addRequestsBuilder().setRequest(QUERY);
        }
        LeaderFrame frame = queries.build();
        for (int i = 0; i < 200; i++) {
            a.server.onFrame("b", frame);
            pass(20);
        }
        assertThat(timers).hasSize(1);

        a.isWritable = true;
        pass(100);

        assertThat(b.receivedReplies).hasSizeBetween(1_000, 100_000);
        assertThat(b.receivedReplies.stream().filter(reply -> reply.getReply().hasRead()))
                .hasSize((int) (MemoryPlan.ofWholeHeap().bytes(MemoryPool.REPLY_OUTBOX) / 2 / replyBytes));
        assertThat(a.context.limitCounters().count(Limit.LEADER_REPLIES)).isPositive();
    }

    @Test
    void shouldSendQueriesAndAcksToTheNextLeaderAndEndPulls() {
        a.isCutOff = true;
        List.of(ACKS, PULL, QUERY).forEach(c::call);

        electB();
        pass(100);

        assertThat(answeredBy()).containsExactly("LEADER_CHANGED", "b");
        assertThat(b.received).containsExactly(ACKS.getConsumer());
    }

    @Test
    void shouldEndAWaitingPullOnlyWhenTheConnectionIsReplaced() {
        b.call(PULL);
        pass(60_000);
        assertThat(replies).isEmpty();

        b.connection = new MeshConnection(new NextHop.Path() {}, new Object());
        pass(250);
        assertThat(answeredBy()).containsExactly("LEADER_CHANGED");
    }

    @Test
    void shouldPollSlowlyWhileOnlyAPullWaitsAndNotAtAllWithoutCalls() {
        b.call(PULL);
        pass(60_000);
        int before = scheduledTimers;
        pass(10_000);
        assertThat(scheduledTimers - before).isEqualTo(40);

        electB();
        b.forwarder.retry();
        assertThat(answeredBy()).containsExactly("LEADER_CHANGED");
        pass(10_000);
        assertThat(timers).isEmpty();
    }

    @Test
    void shouldSendAPullAgainIfTheLeaderRefusesItLate() {
        a.server.onNotLeader();
        b.forwarder.call(PULL, replies::add);
        List<Runnable> delayed = List.copyOf(inTransit);
        inTransit.clear();
        pass(1_000);
        delayed.forEach(Runnable::run);
        pass(1);

        a.server.onLeaderReady(1);
        pass(100);

        assertThat(a.received).containsExactly(PULL.getConsumer());
    }

    @Test
    void shouldExpireAPullThatWaitsForALeaderAllItsLifetime() {
        LeaderRequest.Builder brief = PULL.toBuilder();
        brief.getConsumerBuilder().getPullBuilder().setExpiresNanos(100_000_000);
        a.server.onNotLeader();
        b.call(brief.build());
        b.call(PULL);

        pass(5_000);

        assertThat(answeredBy()).containsExactly("EXPIRED", "UNAVAILABLE");
    }

    @Test
    void shouldKeepRequestsInOrderUntilTheLeaderIsReady() {
        a.server.onNotLeader();
        b.call(ACKS);
        b.call(PULL);
        pass(200);

        a.server.onLeaderReady(1);
        pass(100);

        assertThat(a.received).containsExactly(ACKS.getConsumer(), PULL.getConsumer());
    }

    @Test
    void shouldLeaveRoomForOthersWhenOneUserFloodsTheLeader() {
        for (int i = 0; i < 100; i++) {
            b.call(PULL);
        }
        assertThat(answeredBy()).hasSizeGreaterThan(80).containsOnly("OVERLOADED");
        replies.clear();

        b.call(QUERY.toBuilder().setUser("other").build());
        assertThat(answeredBy()).containsExactly("a");
        b.call(ACKS);
        assertThat(a.received).endsWith(ACKS.getConsumer());
        assertThat(b.context.limitCounters().count(Limit.LEADER_CALLS)).isBetween(81L, 100L);
    }

    @Test
    void shouldLeaveRoomForOtherAccountsWhenManyUsersOfOneFloodTheLeader() {
        for (int i = 0; i < 100; i++) {
            b.call(ACKS.toBuilder().setUser("user" + i).build());
        }

        b.call(QUERY.toBuilder().setAccount("other").setUser("bystander").build());

        assertThat(answeredBy()).endsWith("OVERLOADED", "a");
    }

    @Test
    void shouldSendTheReplyToAnAccountAheadOfTheBacklogOfAnother() {
        a.content = QueryReply.newBuilder().addNames("x".repeat(512 << 10)).build();
        a.isWritable = false;
        LeaderFrame.Builder queries = LeaderFrame.newBuilder().setTerm(1);
        for (int i = 0; i < 100; i++) {
            queries.addRequestsBuilder().setRequest(QUERY);
        }
        queries.addRequestsBuilder().setNumber(7).setRequest(QUERY.toBuilder().setAccount("other"));
        a.server.onFrame("b", queries.build());

        a.isWritable = true;
        pass(100);

        assertThat(b.receivedReplies.get(1).getNumber()).isEqualTo(7);
        assertThat(b.receivedReplies.get(1).getReply().hasRead()).isTrue();
    }

    @Test
    void shouldAnswerAShortQueryWhileEndlessQueriesOfManyAccountsRun() {
        CountDownLatch answered = new CountDownLatch(1);
        ReceivedCall.Replies path = new ReceivedCall.Replies((request, reply) -> {}, account -> true, query -> false);
        try (LeaderQueryScheduler reads =
                new LeaderQueryScheduler(a.context, call -> false, (call, isInterrupted, fetching) -> {
                    if (call.number() > 0) {
                        await().pollInterval(Duration.ofMillis(1)).until(isInterrupted::getAsBoolean);
                        throw new CancellationException();
                    }
                    answered.countDown();
                })) {
            for (int i = 10; i >= 0; i--) {
                reads.add(
                        new ReceivedCall(
                                "a", i, QUERY.toBuilder().setAccount("A" + i).build(), 0, path),
                        () -> true);
            }

            await().pollInterval(Duration.ofMillis(50)).until(() -> {
                pass(10);
                return answered.getCount() == 0;
            });
        }
    }

    @Test
    void shouldReadFromTheCachesOnTheCallingThreadForHalfOfTheTime() {
        List<Long> atOnce = new ArrayList<>();
        List<Long> later = new CopyOnWriteArrayList<>();
        ReceivedCall.Replies path = new ReceivedCall.Replies((request, reply) -> {}, account -> true, query -> false);
        Predicate<ReceivedCall> cached = call -> {
            pass(1);
            return atOnce.add(call.number());
        };
        try (LeaderQueryScheduler reads = new LeaderQueryScheduler(
                a.context, cached, (call, isInterrupted, fetching) -> later.add(call.number()))) {
            for (int i = 1; i <= 3; i++) {
                reads.add(new ReceivedCall("a", i, QUERY, 0, path), () -> true);
            }
            pass(2);
            reads.add(new ReceivedCall("a", 4, QUERY, 0, path), () -> true);

            assertThat(atOnce).containsExactly(1L, 2L, 4L);
            await().untilAsserted(() -> assertThat(later).containsExactly(3L));
        }
    }

    @Test
    void shouldCarryAReplyThatIsLargerThanAFrame() {
        a.content = QueryReply.newBuilder().addNames("x".repeat(3 << 20)).build();

        b.call(QUERY);

        assertThat(replies).singleElement().matches(reply -> reply.getRead().equals(a.content));
    }

    @Test
    void shouldHoldABarrierUntilAllNodesHaveAppliedOrTheTimeIsUp() {
        a.applied = 5;
        b.applied = 5;
        b.call(BARRIER);
        pass(1_000);
        assertThat(replies).isEmpty();
        c.applied = 5;
        c.answers.onApplied();
        pass(0);
        assertThat(replies).hasSize(1);

        a.applied = 6;
        b.call(BARRIER);
        pass(FollowerApplyBarriers.WAIT_MILLIS_MAX);
        assertThat(answeredBy()).containsExactly("NONE", "NONE");
    }

    @Test
    void shouldMakeAStoppingNodeWaitForAcksButNotForPulls() {
        b.isCutOff = true;
        b.forwarder.call(PULL, replies::add);
        assertThat(b.forwarder.hasOnlyPulls()).isTrue();

        b.forwarder.call(ACKS, replies::add);

        assertThat(b.forwarder.hasOnlyPulls()).isFalse();
    }

    @Test
    void shouldAnnounceTheCommitIndexWhenAClientWaitsForTheFollowers() {
        b.call(QUERY);
        assertThat(a.announcedCommits).isZero();
        b.call(BARRIER);
        assertThat(a.announcedCommits).isOne();
    }

    @Test
    void shouldKeepStreamingAcksUntilALeaderHasCommittedThem() {
        c.stanAck(1);
        c.forwarder.closeJetStream();
        pass(60_000);
        assertThat(a.stanAcks).containsExactly(1L);

        electB();
        pass(100);
        assertThat(b.stanAcks).containsExactly(1L);
        assertThat(committed).isEmpty();
        b.commits.forEach(Runnable::run);
        pass(0);
        assertThat(committed).containsExactly(1L);
    }

    @Test
    void shouldFindTheLeaderForTheAcksOfBothProtocolsWhileRaftKnowsNone() {
        electB();
        a.leader = "b";
        a.server.onNotLeader();
        c.leader = "";
        c.call(PULL);
        c.call(ACKS);
        c.stanAck(1);
        pass(200);
        assertThat(b.stanAcks).containsExactly(1L);
        assertThat(b.received).containsExactly(ACKS.getConsumer());

        c.leader = "b";
        pass(100);
        assertThat(b.received).containsOnlyOnce(PULL.getConsumer());
    }

    @Test
    void shouldAnswerANewLeaderThatRaftDoesNotKnowYet() {
        c.stanAck(1);
        b.leader = "b";
        c.forwarder.onLeaderAnnounced("b", 2);
        c.stanAck(2);
        pass(0);
        assertThat(b.stanAcks).containsExactly(1L, 2L);
    }

    @Test
    void shouldNotLetTheEndOfTheAnswerOvertakeAcksWhoseRefusalIsOnItsWay() {
        a.leader = "";
        c.stanAck(1);
        inTransit.remove().run();
        a.leader = "a";
        c.forwarder.onLeaderAnnounced("a", 1);
        c.stanAck(2);
        pass(200);
        assertThat(a.stanAcks).containsExactly(1L, 2L);
    }

    @Test
    void shouldHoldOnlyTheCallsOfJetStreamBehindARefusedOne() {
        a.server.onNotLeader();
        c.call(ACKS);
        a.server.onLeaderReady(1);
        c.stanAck(1);
        c.call(PULL);
        assertThat(a.stanAcks).containsExactly(1L);

        pass(50);
        assertThat(a.received).containsExactly(ACKS.getConsumer(), PULL.getConsumer());
    }

    @Test
    void shouldNotRepeatAcksWhenRaftLosesAndConfirmsTheSameLeader() {
        c.call(ACKS);
        c.leader = "";
        c.call(PULL);
        c.leader = "a";
        pass(100);

        assertThat(a.received).containsExactly(ACKS.getConsumer(), PULL.getConsumer());
    }

    @Test
    void shouldAskTheNextLeaderAboutRecallsThatWereNotAnswered() {
        c.call(LeaderRequest.newBuilder()
                .setRecalls(RecallBarrier.newBuilder().setStream("S"))
                .build());
        electB();
        pass(100);
        assertThat(replies).isEmpty();

        b.awaitingRecalls.forEach(Runnable::run);
        pass(0);
        assertThat(answeredBy()).containsExactly("NONE");
    }

    @Test
    void shouldWaitAsLongAsALiveLeaderWorksOnAQuery() {
        a.isSlow = true;
        a.call(QUERY);
        b.call(QUERY);
        pass(600_000);
        assertThat(replies).isEmpty();
        assertThat(a.slow).hasSize(2).allMatch(query -> query.isAwaited.getAsBoolean());

        a.slow.forEach(query -> query.answer.run());
        pass(2_000);

        assertThat(answeredBy()).containsExactly("a", "a");
        assertThat(timers).isEmpty();
    }

    @Test
    void shouldStopTheQueriesOfACallerThatHasGone() {
        AtomicBoolean isAwaited = new AtomicBoolean(true);
        a.isSlow = true;
        List.of(a, b).forEach(node -> node.forwarder.call(QUERY, isAwaited::get, replies::add));
        pass(10_000);

        isAwaited.set(false);
        pass(300);

        assertThat(answeredBy()).containsExactly("ABANDONED", "ABANDONED");
        assertThat(a.slow).hasSize(2).noneMatch(query -> query.isAwaited.getAsBoolean());
    }

    @Test
    void shouldEndASlowQueryAtBothEndsWhenTheyLoseEachOther() {
        a.isSlow = true;
        b.call(QUERY);
        pass(10_000);

        b.isCutOff = true;
        pass(5_000);

        assertThat(answeredBy()).containsExactly("UNAVAILABLE");
        assertThat(a.slow.get(0).isAwaited.getAsBoolean()).isFalse();
    }

    @Test
    void shouldSendASlowQueryToTheNextLeader() {
        a.isSlow = true;
        c.call(QUERY);
        pass(10_000);

        a.server.onNotLeader();
        assertThat(a.slow.get(0).isAwaited.getAsBoolean()).isFalse();
        pass(3_000);
        electB();
        pass(100);

        assertThat(answeredBy()).containsExactly("b");
    }

    @Test
    void shouldWaitForAReplyThatIsQueuedOnTheLeader() {
        a.isWritable = false;
        b.call(QUERY);
        pass(10_000);

        a.isWritable = true;
        pass(100);

        assertThat(answeredBy()).containsExactly("a");
    }

    @Test
    void shouldRefuseOnlyTheOldestOfManyQueriesThatHaveWaitedForMinutes() {
        AtomicBoolean hasRoom = new AtomicBoolean();
        AtomicInteger refused = new AtomicInteger();
        List<Long> answered = new CopyOnWriteArrayList<>();
        var path = new ReceivedCall.Replies(
                (request, reply) -> refused.incrementAndGet(), account -> hasRoom.get(), query -> false);
        try (LeaderQueryScheduler reads = new LeaderQueryScheduler(
                a.context, call -> false, (call, isInterrupted, fetching) -> answered.add(call.number()))) {
            for (int i = 1; i <= 100; i++) {
                reads.add(new ReceivedCall("a", i, QUERY, -QueryBacklog.WAIT_NANOS_MAX, path), () -> true);
            }
            hasRoom.set(true);
            pass(10);

            await().until(() -> answered.size() + refused.get() == 100);
            assertThat(answered).hasSizeBetween(16, 17).contains(100L);
        }
    }
}
