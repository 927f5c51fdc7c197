package io.stanchion.gateway.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ExternalStream;
import io.stanchion.proto.jetstream.SourceInfo;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.stream.CopyPosition;
import io.stanchion.testkit.SeededTest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test plays the origin and the log, with a manual clock. The origin has only the even sequences. */
class OriginReaderTest {
    private static final long SECOND = 1_000_000_000L;

    private final Account account = new Accounts().global();
    private final ClientMemoryQuota memory = ClientMemoryQuota.forQueuedItems(16 << 10);
    private final Queue<Message> requests = new ArrayDeque<>();
    private final List<Long> stored = new ArrayList<>();
    private final List<Long> acks = new ArrayList<>();
    private final CopyPosition.Builder position = CopyPosition.newBuilder();
    private long nowNanos;
    private OriginReader reader = newReader();

    // The present consumer
    private String deliverSubject = "nowhere";
    private long consumerSequence;
    private long sequence;

    private OriginReader newReader() {
        var context = new OriginReader.Context(
                account, false, () -> new MemoryCharge(memory, ClientMemoryQuota.Owner.of("A", "", 0)), () -> {});
        return new OriginReader(
                context,
                StreamSource.newBuilder()
                        .setName("S")
                        .setExternal(ExternalStream.newBuilder().setApi("far"))
                        .build(),
                "C",
                nowNanos);
    }

    @BeforeEach
    void listen() {
        account.router().subscribe(Subject.of("far.>"), null, SubscriptionScope.CLUSTER, requests::add);
        account.router().subscribe(Subject.of("$JS.*.*.*.>"), null, SubscriptionScope.CLUSTER, answer -> {
            long acked = Long.parseLong(answer.headers().text("Nats-Last-Stream"));
            assertThat(acked).as("an ack follows the commit").isLessThanOrEqualTo(position.getLast());
            return acks.add(acked);
        });
    }

    private void send(String subject, @Nullable String reply, String headers, String body) {
        account.router()
                .publish(new Message(
                        Subject.of(subject),
                        reply == null ? null : Subject.of(reply),
                        headers.length(),
                        Unpooled.copiedBuffer(headers + body.replace('\'', '"'), UTF_8)));
    }

    private ConsumerConfigJson respond(String identity, String body) throws ApiException {
        Message request = requests.remove();
        send(
                String.valueOf(request.reply()),
                null,
                OriginApi.identityHeader(identity).toStringUtf8(),
                body);
        return ApiJson.read(RequestFields.bodyOf(request), OriginApi.CreateRequest.class)
                .config();
    }

    private ConsumerConfigJson accept(String identity) throws ApiException {
        ConsumerConfigJson config = respond(identity, "{'name':'C','config':{'sourcing':true},'delivered':{}}");
        deliverSubject = config.deliverSubject();
        consumerSequence = 0;
        sequence = Math.max(0, config.optStartSeq() - 1);
        return config;
    }

    private static boolean isProbe(Message request) {
        return request.content().toString(UTF_8).equals("{}");
    }

    private void refuseProbe() {
        assertThat(requests.element()).matches(OriginReaderTest::isProbe);
        send(String.valueOf(requests.remove().reply()), null, "", "{'error':{'err_code':10056}}");
    }

    private void deliver(String subject) {
        sequence += 2;
        consumerSequence++;
        String domain = sequence % 3 == 0 ? "far.hash." : "";
        send(subject, "$JS.ACK." + domain + "S.C.1." + sequence + "." + consumerSequence + ".5.0@s.a", "", "x");
    }

    private void heartbeat(String stalled) {
        send(
                deliverSubject,
                null,
                "NATS/1.0 100 Idle Heartbeat\r\nNats-Last-Consumer: " + consumerSequence + "\r\nNats-Consumer-Stalled: "
                        + stalled + "\r\n\r\n",
                "");
    }

    private void copy(int count) {
        if (reader.poll(position.build(), nowNanos)) {
            for (StoredMessage message : reader.messages(count)) {
                stored.add(message.getSequence());
                position.setLast(message.getSequence()).setOriginIdentity(reader.identity());
            }
        }
    }

    private String error() {
        SourceInfo.Builder info = SourceInfo.newBuilder();
        reader.describe(info, 0);
        return info.hasError() ? JetStreamError.describe(info.getError()) : "";
    }

    @SeededTest
    void shouldCopyEachMessageOnceInSpiteOfLossesFloodsAndNewLeaders(long seed) throws ApiException {
        SplittableRandom random = new SplittableRandom(seed);
        for (int step = 0; step < 2_000; step++) {
            nowNanos += random.nextLong(SECOND / 2);
            switch (random.nextInt(30)) {
                case 0 -> deliver("lost");
                case 1 -> requests.clear();
                case 2 -> LongStream.range(0, 50).forEach(i -> deliver(deliverSubject));
                case 3 -> {
                    reader.close();
                    reader = newReader();
                }
                case 4, 5, 6 -> heartbeat("$JS.FC.S.C." + step);
                case 7 -> position.setError(JetStreamError.MAX_BYTES_EXCEEDED.toProto());
                default -> deliver(deliverSubject);
            }
            if (!requests.isEmpty() && isProbe(requests.element())) {
                refuseProbe();
            } else if (!requests.isEmpty() && random.nextBoolean()) {
                accept("one");
            }
            copy(random.nextInt(5));
            position.clearError();
        }
        reader.close();

        assertThat(stored)
                .hasSizeGreaterThan(200)
                .isEqualTo(LongStream.rangeClosed(1, stored.size())
                        .mapToObj(i -> 2 * i)
                        .toList());
        assertThat(acks).isNotEmpty();
        assertThat(memory.takenBytes()).isZero();
    }

    @Test
    void shouldCopyANewOriginFromItsBeginning() throws ApiException {
        position.setLast(10).setOriginIdentity("one");
        copy(1);
        respond("", "{'error':{'err_code':10225}}");
        copy(1);
        accept("two");
        deliver(deliverSubject);
        copy(1);
        deliver(deliverSubject);
        copy(1);

        assertThat(stored).containsExactly(2L, 4L);
        assertThat(error()).isEmpty();
    }

    @Test
    void shouldUseUniqueNamesForAnOlderServer() throws ApiException {
        copy(1);
        respond("", "{'error':{'err_code':10025}}");
        copy(1);
        ConsumerConfigJson config = accept("");

        assertThat(config.sourcing()).isFalse();
        assertThat(config.name()).startsWith("C_");
    }

    @Test
    void shouldAnswerOnlyItsOwnConsumerAndReportAnswersThatDoNotArrive() throws ApiException {
        copy(1);
        accept("one");
        for (String forged : List.of("$JS.API.S.C.x", "$JS.FC.S.other.x")) {
            heartbeat(forged);
            copy(1);
        }
        assertThat(acks).isEmpty();
        for (int i = 0; i < 4; i++) {
            heartbeat("$JS.FC.S.C.x");
            copy(1);
        }
        assertThat(error()).contains("stalled");

        nowNanos += 5 * SECOND;
        copy(1);
        refuseProbe();
        copy(1);
        assertThat(error()).contains("no messages or heartbeats");
        assertThat(requests).hasSize(1);
    }

    @Test
    void shouldRetryQuicklyAtFirstAndAfterAnIdleConsumerHasWorked() throws ApiException {
        List<Long> delaysMillis = new ArrayList<>();
        for (int i = 0; i < 11; i++) {
            copy(1);
            respond("", "{'error':{'err_code':10059}}");
            copy(1);
            long delay = requests.isEmpty() ? reader.nanosUntilRetry(nowNanos) : 0;
            delaysMillis.add(delay / 1_000_000);
            nowNanos += delay;
        }
        assertThat(delaysMillis).startsWith(0L, 10L, 20L, 40L).endsWith(5_000L);

        copy(1);
        accept("one");
        nowNanos += 6 * SECOND;
        heartbeat("");
        copy(1);
        deliver("lost");
        heartbeat("");
        copy(1);

        assertThat(requests).hasSize(1);
    }

    @Test
    void shouldKeepItsConsumerWhileTheLinkDelaysAllThatTheOriginSends() throws ApiException {
        copy(1);
        waitAMinute();
        accept("one");
        copy(1);
        for (int i = 0; i < 3; i++) {
            waitAMinute();
            deliver(deliverSubject);
            copy(1);
            while (!requests.isEmpty()) {
                refuseProbe();
            }
        }

        assertThat(stored).containsExactly(2L, 4L, 6L);
        assertThat(error()).isEmpty();
    }

    private void waitAMinute() {
        for (int i = 0; i < 60; i++) {
            nowNanos += SECOND;
            copy(1);
        }
    }
}
