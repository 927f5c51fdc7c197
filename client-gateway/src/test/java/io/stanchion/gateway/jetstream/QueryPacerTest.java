package io.stanchion.gateway.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.core.router.LinkPeer;
import io.stanchion.gateway.core.router.RouterLink;
import io.stanchion.gateway.core.router.SendWindows;
import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.limit.Limit;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.StoredMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueryPacerTest {
    private static final String DIRECT_GET = "$JS.API.DIRECT.GET.S";
    private static final int WINDOW_BYTES = 1_000;
    private static final long DEADLINE_NANOS = 10;
    private static final LeaderReply UNAVAILABLE =
            LeaderReply.newBuilder().setFailure(LeaderReply.Failure.UNAVAILABLE).build();

    private final JetStreamFixture js = new JetStreamFixture();
    private final Leaf far = new Leaf("far");
    private int answered;
    private long nowNanos;

    /** A leaf node that subscribes to an inbox, and reads only when the test says so. */
    private final class Leaf implements LinkPeer {
        final SendWindows windows =
                new SendWindows(64 * WINDOW_BYTES, WINDOW_BYTES, () -> false, DEADLINE_NANOS, () -> nowNanos);
        int received;

        Leaf(String inbox) {
            new RouterLink(js.router, HopKind.LEAF, inbox, JetStreamFixture.ROOT.login(), this)
                    .onInterest(Subject.of(inbox), null, "", 1);
        }

        @Override
        public boolean accepts(Message message) {
            return windows.of("A").plain().hasRoom();
        }

        @Override
        public void send(Message message, List<Subject> queueGroups, String spokeCluster) {
            windows.of("A").plain().add(message.content().readableBytes());
            received++;
        }

        @Override
        public boolean isWritable() {
            return windows.of("A").isWritable();
        }

        @Override
        public boolean hasRoomForResponses() {
            return windows.of("A").hasRoomForResponses();
        }

        @Override
        public long roundTripNanos() {
            return 0;
        }
    }

    private void get(String subject, String inbox, int times) {
        for (int i = 0; i < times; i++) {
            js.send(JetStreamFixture.ROOT, subject, inbox, "", "{'seq':1}");
        }
        answerCalls();
    }

    private void answerCalls() {
        for (; answered < js.calls.size(); answered++) {
            js.replied(QueryReply.newBuilder()
                    .setMessage(StoredMessage.newBuilder().setData(ByteString.copyFrom(new byte[WINDOW_BYTES]))));
        }
    }

    private void poll() {
        js.timers.remove().run();
        answerCalls();
    }

    @ParameterizedTest
    @ValueSource(strings = {DIRECT_GET, "$JS.API.STREAM.MSG.GET.S"})
    void shouldAnswerNoFasterThanTheOtherServerReads(String subject) {
        get(subject, "far", 200);
        assertThat(far.received).isLessThan(QueryPacer.RUNNING_MAX + 4);

        while (!js.timers.isEmpty()) {
            far.windows.of("A").plain().release(far.windows.bytes());
            poll();
        }

        assertThat(far.received).isEqualTo(200);
        assertThat(js.resources.takenBytes()).isZero();
    }

    private void sendBurst() {
        for (int i = 0; i < 600; i++) {
            js.send(JetStreamFixture.ROOT, "$JS.API.STREAM.MSG.GET.S", JetStreamFixture.INBOX, "", "{'seq':1}");
        }
    }

    @Test
    void shouldSendEachBurstOfApiQueriesToTheLeaderInParts() {
        for (int burst = 1; burst <= 2; burst++) {
            sendBurst();
            assertThat(js.awaitingLeader).hasSize(512);
            assertThat(js.service.hasAnsweredAll()).isFalse();

            answerCalls();
            assertThat(js.calls).hasSize(600 * burst);
            assertThat(js.answers).hasSize(600 * burst);
        }
        assertThat(js.resources.takenBytes()).isZero();
        assertThat(js.router.limitCounters().count(Limit.QUERY_BACKLOG)).isPositive();
    }

    @Test
    void shouldAnswerAllOfABurstBehindASlowLeader() {
        sendBurst();
        js.routerNanos += 60_000_000_000L;
        answerCalls();

        assertThat(js.answers).hasSize(600).noneMatch(answer -> answer.contains("error"));
    }

    @Test
    void shouldRefuseTheRestOfABurstWithoutALeader() {
        sendBurst();
        js.routerNanos += 4_000_000_000L;
        while (!js.awaitingLeader.isEmpty()) {
            js.awaitingLeader.remove().accept(LeaderRpcClient.TIMED_OUT);
        }

        assertThat(js.calls).hasSize(512);
        assertThat(js.answers).hasSize(600);
        assertThat(js.resources.takenBytes()).isZero();
        assertThat(js.router.limitCounters().count(Limit.QUERY_OVERLOAD)).isPositive();
    }

    @Test
    void shouldAnswerOtherInboxesMeanwhile() {
        Leaf other = new Leaf("other");
        get(DIRECT_GET, "far", 200);

        get(DIRECT_GET, "other", 1);
        get(DIRECT_GET, JetStreamFixture.INBOX, 1);

        assertThat(other.received).isOne();
        assertThat(js.answers).hasSize(1);
    }

    @Test
    void shouldNotKeepTheQueriesOfALeafNodeBeyondItsWriteDeadline() {
        get(DIRECT_GET, "far", 200);

        nowNanos += DEADLINE_NANOS + 1;
        poll();

        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldNotWaitForAConnectionThatHasEnded() {
        get(DIRECT_GET, "far", 200);

        far.windows.close();
        poll();

        assertThat(js.resources.takenBytes()).isZero();
    }

    /** Returns the calls that wait for object storage. */
    private List<Consumer<LeaderReply>> getOffloaded(String subject, int times) {
        List<Consumer<LeaderReply>> hanging = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            js.send(JetStreamFixture.ROOT, subject, "far", "", "{'seq':1}");
            for (; answered < js.calls.size(); answered++) {
                if (js.calls.get(answered).getLocalOnly()) {
                    js.replied(LeaderReply.newBuilder().setFailure(LeaderReply.Failure.OFFLOADED));
                } else {
                    hanging.add(js.awaitingLeader.remove());
                }
            }
        }
        return hanging;
    }

    @ParameterizedTest
    @ValueSource(strings = {DIRECT_GET, "$JS.API.STREAM.MSG.GET.S"})
    void shouldAnswerAGetOfALocalMessageWhileObjectStorageHangs(String subject) {
        List<Consumer<LeaderReply>> hanging = getOffloaded(subject, 10);
        get(subject, "far", 1);
        assertThat(far.received).isOne();
        assertThat(hanging).hasSize(QueryPacer.RUNNING_MAX);

        hanging.forEach(call -> call.accept(LeaderReply.getDefaultInstance()));
        answerCalls();

        assertThat(far.received).isEqualTo(11);
        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldLimitTheGetsThatWaitForObjectStorageInBytesAndTime() {
        int gets = 0;
        List<Consumer<LeaderReply>> hanging = new ArrayList<>();
        for (; far.received == 0; gets++) {
            assertThat(gets).isLessThan(QueryPacer.OFFLOADED_BYTES_MAX / QueryPacer.OVERHEAD_BYTES);
            hanging.addAll(getOffloaded(DIRECT_GET, 1));
        }
        js.routerNanos += 4_000_000_000L;
        hanging.forEach(call -> call.accept(UNAVAILABLE));

        while (!js.timers.isEmpty()) {
            far.windows.of("A").plain().release(far.windows.bytes());
            poll();
        }
        assertThat(far.received).isEqualTo(gets);
        assertThat(js.calls).hasSize(gets + hanging.size());
        assertThat(getOffloaded(DIRECT_GET, 1)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"far", JetStreamFixture.INBOX})
    void shouldSendAQueryAboutAnotherStreamAheadOfSlowOnes(String inbox) {
        for (int i = 0; i < 600; i++) {
            js.send(JetStreamFixture.ROOT, "$JS.API.CONSUMER.INFO.S.C", inbox, "", "");
        }

        js.send(JetStreamFixture.ROOT, "$JS.API.STREAM.INFO.T", inbox, "", "");

        assertThat(js.calls).extracting(call -> call.getRead().getStream()).endsWith("T");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 100})
    void shouldAnswerTheRetriesOfASearchWithOneLaterQuery(int retries) {
        for (String subject : List.of(DIRECT_GET, "$JS.API.STREAM.MSG.GET.S")) {
            for (int i = 0; i < retries; i++) {
                js.ask(subject, "{'last_by_subj':'s.*.x'}");
            }
        }
        assertThat(js.calls).hasSize(2 * SharedSearches.SENT_MAX);

        answerCalls();

        assertThat(js.calls).hasSize(2 * (SharedSearches.SENT_MAX + 1));
        assertThat(js.answers).hasSize(2 * retries);
        assertThat(js.resources.takenBytes()).isZero();
        assertThat(js.service.hasAnsweredAll()).isTrue();
    }

    @Test
    void shouldAwaitAQueryWhileItsInboxHasASubscriberOrItsClientMayReconnect() {
        List.of("far", JetStreamFixture.INBOX, "gone")
                .forEach(inbox -> js.send(JetStreamFixture.ROOT, DIRECT_GET, inbox, "", "{'seq':1}"));
        assertThat(js.areAwaited).allMatch(BooleanSupplier::getAsBoolean);

        js.routerNanos += 2_000_000_000L;

        assertThat(js.areAwaited).map(BooleanSupplier::getAsBoolean).containsExactly(true, true, false);
    }

    @Test
    void shouldMeasureTheAbsenceOfACallerFromWhenItIsNoticed() {
        js.send(JetStreamFixture.ROOT, DIRECT_GET, "back", "", "{'seq':1}");
        BooleanSupplier isAwaited = js.areAwaited.get(0);
        js.routerNanos += 3_000_000_000L;
        assertThat(isAwaited.getAsBoolean()).isTrue();

        js.router.subscribe(Subject.of("back"), null, SubscriptionScope.CLUSTER, message -> true);
        js.routerNanos += 3_000_000_000L;

        assertThat(isAwaited.getAsBoolean()).isTrue();
    }

    @Test
    void shouldSendAQueuedQueryOfAnAbsentCallerOnlyIfItReconnects() {
        sendBurst();
        List.of("back", "gone")
                .forEach(inbox -> js.send(JetStreamFixture.ROOT, "$JS.API.STREAM.MSG.GET.S", inbox, "", "{'seq':1}"));
        js.routerNanos += 4_000_000_000L;
        answerCalls();
        assertThat(js.calls).hasSize(600);

        Leaf back = new Leaf("back");
        js.routerNanos += 2_000_000_000L;
        while (!js.timers.isEmpty()) {
            poll();
        }

        assertThat(js.calls).hasSize(601);
        assertThat(back.received).isOne();
        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldSendAGetAheadOfSlowSearchesOfItsStream() {
        for (int i = 0; i < 300; i++) {
            js.send(JetStreamFixture.ROOT, DIRECT_GET, "far", "", "{'last_by_subj':'s.*.x'}");
        }
        assertThat(js.calls).hasSize(QueryPacer.RUNNING_MAX);

        js.send(JetStreamFixture.ROOT, DIRECT_GET, "far", "", "{'last_by_subj':'s.a'}");

        assertThat(js.calls)
                .extracting(call -> call.getRead().getMessage().getLastBySubject())
                .endsWith("s.a");
    }

    @Test
    void shouldNotFailOtherQueriesWithOneThatTheLeaderCannotRead() {
        sendBurst();
        js.routerNanos += 4_000_000_000L;
        while (!js.awaitingLeader.isEmpty()) {
            js.replied(UNAVAILABLE.toBuilder());
        }

        assertThat(js.calls).hasSize(600);
    }

    @Test
    void shouldFailOnlyTheSearchesThatHaveWaitedForALeaderThemselves() {
        for (int i = 0; i <= SharedSearches.SENT_MAX; i++) {
            js.ask(DIRECT_GET, "{'last_by_subj':'s.*.x'}");
        }
        js.routerNanos += 4_000_000_000L;
        js.ask(DIRECT_GET, "{'last_by_subj':'s.*.x'}");

        js.awaitingLeader.remove().accept(LeaderRpcClient.TIMED_OUT);

        assertThat(js.answers).hasSize(2);
        assertThat(js.calls).hasSize(SharedSearches.SENT_MAX + 1);
    }
}
