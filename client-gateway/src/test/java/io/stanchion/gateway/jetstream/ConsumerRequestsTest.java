package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.JetStreamFixture.INBOX;
import static io.stanchion.gateway.jetstream.JetStreamFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import io.stanchion.gateway.core.EventLoopIteration;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerReply;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConsumerRequestsTest {
    private static final String PULL = "$JS.API.CONSUMER.MSG.NEXT.S.C";

    private final JetStreamFixture js = new JetStreamFixture();

    @BeforeEach
    void createStream() {
        js.onStream("S", "s.*");
    }

    private void ack(String consumer, long sequence, String reply, String body) {
        js.send(ROOT, "$JS.ACK.S." + consumer + ".2." + sequence + ".7.1755000000000000000.0", reply, "", body);
    }

    /** Runs the task as one iteration of an event loop. */
    private static void inOneIteration(Runnable task) throws Exception {
        EventExecutor loop = new DefaultEventExecutor();
        try {
            loop.submit(() -> {
                        EventLoopIteration.begin(loop);
                        task.run();
                    })
                    .get();
            loop.submit(() -> {}).get();
        } finally {
            var unused = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }

    private List<ConsumerRequest> requests() {
        return js.calls.stream().map(LeaderRequest::getConsumer).toList();
    }

    @Test
    void shouldNotPassOnAcksUnderThePermissionsOfAnotherSenderWithTheSameLogin() throws Exception {
        inOneIteration(() -> {
            ack("C", 1, null, "");
            js.send(HubPermissionsTest.hubWithout("s.>"), "$JS.ACK.S.C.1.2.2.1.0", null, "", "");
        });

        assertThat(requests()).hasSize(2);
    }

    @Test
    void shouldReleaseAPrefetchedMessageOnlyForAnAckAndSendThatAckBeforeALaterRequest() throws Exception {
        js.prefetched.addAll(List.of("A S C 1", "A S D 1"));
        ack("D", 1, null, "-NAK");
        inOneIteration(() -> {
            ack("C", 1, null, "");
            js.ask(PULL, "1");
        });

        assertThat(js.prefetched).containsExactly("A S D 1");
        assertThat(requests()).extracting(ConsumerRequest::getAckedCount).containsExactly(0, 2, 0);
    }

    @Test
    void shouldCollectTheAcksThatReleasePrefetchedMessagesUnlessAClientWaitsForAnAnswer() {
        js.prefetched.addAll(List.of("A S C 1", "A S C 2", "A S C 3"));
        EmbeddedChannel loop = new EmbeddedChannel();
        loop.freezeTime();
        EventLoopIteration.begin(loop.eventLoop());
        try {
            ack("C", 1, null, "");
            loop.runPendingTasks();
            ack("C", 2, null, "");
            assertThat(js.resources.hasDelayedAcks()).isTrue();
            loop.advanceTimeBy(5, TimeUnit.MILLISECONDS);
            loop.runPendingTasks();
            assertThat(js.resources.hasDelayedAcks()).isFalse();
            assertThat(requests()).hasSize(1);
            assertThat(requests().get(0).getAckedList()).containsExactly(1L, 1L);
            assertThat(requests().get(0).getPrefetch()).isEqualTo(7);
            assertThat(requests().get(0).getDeliveredUntil()).isEqualTo(3);

            ack("C", 3, INBOX, "");
            loop.runPendingTasks();
            assertThat(requests()).hasSize(2);
        } finally {
            FastThreadLocal.removeAll();
        }
    }

    @Test
    void shouldSendTheAcksOfOneIterationAsRangesAndBeforeALaterPull() throws Exception {
        inOneIteration(() -> {
            LongStream.of(3, 1, 2, 2, 9).forEach(sequence -> ack("C", sequence, null, "+ACK"));
            ack("D", 5, null, "");
            js.ask(PULL, "4");
            ack("C", 10, null, "");
        });

        assertThat(requests())
                .extracting(request -> request.getConsumer()
                        + request.getAckedList()
                        + request.getPull().getBatch())
                .containsExactly("C[1, 2, 9, 0]0", "D[5, 0]0", "C[]4", "C[10, 0]0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            -NAK              | NAK      | 0          | ""
            -NAK {'delay':5}  | NAK      | 5          | ""
            -NAK 1.5s         | NAK      | 1500000000 | ""
            -NAK {            | NAK      | 0          | ""
            +WPI              | PROGRESS | 0          | ""
            +TERM bad input   | TERM     | 0          | bad input
            zz                | UNKNOWN  | 0          | ""
            """)
    void shouldReadTheBodyOfAnAck(String body, ConsumerAck.Kind kind, long delayNanos, String reason) throws Exception {
        inOneIteration(() -> ack("C", 4, null, body));

        assertThat(requests().get(0).getAcksList())
                .containsExactly(ConsumerAck.newBuilder()
                        .setKind(kind)
                        .setDeliveries(2)
                        .setStreamSeq(4)
                        .setConsumerSeq(7)
                        .setDelayNanos(delayNanos)
                        .setReason(reason)
                        .build());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"C", "C.1.2.3.4", "C.1.2.3.4.5.6", "C.1.x.3.4.5", "C.1.0.3.4.5", "C.1.99999999999999999999.3.4.5"
            })
    void shouldIgnoreAnAckWithAMalformedSubject(String tokens) throws Exception {
        inOneIteration(() -> assertThat(js.ask("$JS.ACK.S." + tokens, "")).isTrue());

        assertThat(js.calls).isEmpty();
    }

    @Test
    void shouldAnswerOnlyCommittedAcksOfDeliveredMessages() throws Exception {
        inOneIteration(() -> {
            ack("C", 4, INBOX, "");
            ack("C", 5, INBOX, "");
        });
        assertThat(js.answers).isEmpty();

        js.replied(
                LeaderReply.newBuilder().setConsumer(ConsumerReply.newBuilder().setDeliveredUntil(4)));

        assertThat(js.answers).containsExactly("");
        assertThat(js.resources.takenBytes()).isZero();
    }

    @Test
    void shouldSayThatAUserHasTooManyPulls() {
        js.send(JetStreamFixture.user("ann", "$JS.API.>", "_INBOX.>"), PULL, INBOX, "", "1");

        js.replied(LeaderReply.newBuilder().setFailure(LeaderReply.Failure.OVERLOADED));

        assertThat(js.answers).singleElement().asString().startsWith("NATS/1.0 409 Exceeded MaxWaiting - too many");
    }

    @Test
    void shouldReportATimeoutForAPullThatExpiresBeforeItReachesALeader() {
        js.ask(PULL, "{'batch':2,'expires':1000}");

        js.replied(LeaderReply.newBuilder().setFailure(LeaderReply.Failure.EXPIRED));

        assertThat(js.answer()).startsWith("NATS/1.0 408 Request Timeout\r\nNats-Pending-Messages: 2\r\n");
    }

    @Test
    void shouldEndAPullWhoseLeaderHasChanged() {
        PublishingClient ann = JetStreamFixture.user("ann", "$JS.API.>", "_INBOX.>");
        js.send(ann, PULL, INBOX, "", "{'batch':2,'group':'','min_pending':0}");

        js.replied(LeaderReply.newBuilder().setFailure(LeaderReply.Failure.LEADER_CHANGED));

        assertThat(js.answers)
                .containsExactly(
                        "NATS/1.0 409 Leadership Change\r\nNats-Pending-Messages: 2\r\nNats-Pending-Bytes: 0\r\n\r\n");
        assertThat(js.recipients).containsExactly(AuthorizedRecipient.ofJetStream(ann.login(), true));
        assertThat(requests().get(0).getPull().getRequester().getExclusive()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'group':1}", "{'batch':'1'}", "{'batch':", "{'a\\r\\n':1,'b':x\r\n}", "[1]"})
    void shouldRefuseABadPullWithOneStatusLine(String body) {
        js.ask(PULL, body);

        assertThat(js.answer()).matches("NATS/1.0 400 Bad Request - .+\r\n\r\n");
        assertThat(js.calls).isEmpty();
    }

    @Test
    void shouldAcceptAnAckWithTheLargestTimestampButNotWithTheLargestSequence() throws Exception {
        inOneIteration(() -> {
            js.send(ROOT, "$JS.ACK.S.C.1.4.1." + Long.MAX_VALUE + ".0", null, "", "");
            js.send(ROOT, "$JS.ACK.S.C.1." + Long.MAX_VALUE + ".1.1.0", null, "", "");
        });

        assertThat(requests()).extracting(ConsumerRequest::getAckedList).containsExactly(List.of(4L, 0L));
    }

    @Test
    void shouldAcceptTheLongFormOfAnAckOnlyForItsDomainAndWithinThePermissions() throws Exception {
        PublishingClient ann = JetStreamFixture.user("ann", "$JS.ACK.*.D.>", "_INBOX.>");
        inOneIteration(() -> {
            js.send(ROOT, "$JS.ACK.hub.hash.S.C.1.1.1.1.0", null, "", "");
            js.send(ROOT, "$JS.ACK.hub.hash.S.C.1.2.2.1.0.random", null, "", "");
            js.send(ROOT, "$JS.ACK.leaf.hash.S.C.1.3.3.1.0", null, "", "");
            js.send(ROOT, "$JS.ACK.hub.hash.T.C.1.4.4.1.0", null, "", "");
            js.send(ann, "$JS.ACK.hub.D.S.C.1.5.5.1.0", null, "", "");
        });

        assertThat(requests())
                .extracting(request -> request.getStream() + request.getConsumer() + request.getAckedList())
                .containsExactly("SC[1, 1]");
    }
}
