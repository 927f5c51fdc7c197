package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.core.JetStreamPageFormat;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableJob;
import io.stanchion.gateway.core.flow.ResumableTaskQueue;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client sees no difference between a page and its messages one by one. */
class PageDeliveryTest {
    private static final String ACK = "$JS.ACK.S.C.1.2.3.4.5";
    private static final String HEADERS = "NATS/1.0\r\nA: b\r\n\r\n";

    private final Accounts accounts = new Accounts();
    private final EmbeddedClient client = new EmbeddedClient(accounts, Authenticator.OPEN);

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void shouldWriteTheLineOfEachMessage() {
        client.write("CONNECT {\"verbose\":false}\r\nSUB inbox 42\r\n");
        client.read();
        publish("", "x".repeat(9), "y".repeat(10), "z".repeat(1_000));

        assertThat(client.read())
                .isEqualTo("MSG inbox 42 0\r\n\r\nMSG inbox 42 9\r\n" + "x".repeat(9) + "\r\nMSG inbox 42 10\r\n"
                        + "y".repeat(10) + "\r\nMSG inbox 42 1000\r\n" + "z".repeat(1_000) + "\r\n");
    }

    @Test
    void shouldCountEachPlainMessageOfAQueuedPageInTheBacklogOfTheLoop() {
        client.write("CONNECT {\"verbose\":false}\r\nSUB news 1\r\n");
        client.read();
        MessagePage page = new MessagePage(
                Subject.of("news"), new byte[] {'a', 'b'}, new int[] {1, 2}, PublishingClient.remote(""));
        AtomicLong nanos = new AtomicLong();
        ResumableTaskQueue peer = new ResumableTaskQueue(
                new TimeSliceScheduler(new EmbeddedChannel().eventLoop(), nanos::get), Backpressure.Policy.NEVER);

        peer.execute(() -> {
            nanos.set(TimeSliceScheduler.TURN_NANOS);
            assertThat(ResumableJob.hasTimeToCopy(1 << 20)).isFalse(); // so the page is queued
            assertThat(accounts.global().router().tryDeliverFromPeer(page.subject(), () -> page))
                    .isTrue();
        });

        assertThat(client.loopContext().queuedDeliveries()).isEqualTo(2);
        assertThat(client.read()).isEqualTo("MSG news 1 1\r\na\r\nMSG news 1 1\r\nb\r\n");
        assertThat(client.loopContext().queuedDeliveries()).isZero();
    }

    @Test
    void shouldEndASubscriptionWithinAPageWhenItHasItsMaximum() {
        client.write("CONNECT {\"verbose\":false}\r\nSUB inbox 1\r\nUNSUB 1 3\r\n");
        client.read();
        publish("a", "b");
        publish("c", "d");

        assertThat(client.read()).isEqualTo("MSG inbox 1 1\r\na\r\nMSG inbox 1 1\r\nb\r\nMSG inbox 1 1\r\nc\r\n");
        assertThat(accounts.global().router().hasInterest(Subject.of("inbox"))).isFalse();
    }

    @Test
    void shouldShowTheMessagesOfJetStreamUnderTheirStoredSubjects() {
        client.write("CONNECT {\"verbose\":false,\"headers\":true}\r\nSUB inbox 7\r\n");
        client.read();
        publishOfJetStream();

        assertThat(client.read()).isEqualTo(withHeaders(7));
    }

    @Test
    void shouldWriteTheSameForJetStreamWhenAPageIsSplit() {
        client.write("CONNECT {\"verbose\":false,\"headers\":true}\r\nSUB inbox workers 8\r\n");
        client.read();
        publishOfJetStream();

        assertThat(client.read()).isEqualTo(withHeaders(8));
    }

    @Test
    void shouldLeaveOutTheHeadersOfJetStreamForAClientWithoutThem() {
        client.write("CONNECT {\"verbose\":false}\r\nSUB inbox 7\r\n");
        client.read();
        publishOfJetStream();

        assertThat(client.read()).isEqualTo("MSG s.a 7 " + ACK + " 3\r\none\r\nMSG s@b 7 " + ACK + " 0\r\n\r\n");
    }

    private static String withHeaders(int sid) {
        return "MSG s.a " + sid + " " + ACK + " 3\r\none\r\nHMSG s@b " + sid + " " + ACK + " 18 18\r\n" + HEADERS
                + "\r\n";
    }

    private void publishOfJetStream() {
        byte[] bytes = new byte[256];
        int first = write(bytes, 0, "s.a", "", "one");
        int[] ends = {first, write(bytes, first, "s@b", HEADERS, "")};
        accounts.global()
                .router()
                .publish(new MessagePage(
                        Subject.of("inbox"),
                        bytes,
                        ends,
                        Term.of(1),
                        AuthorizedRecipient.ofJetStream(Login.ANONYMOUS, false)));
    }

    private static int write(byte[] page, int start, String subject, String headers, String data) {
        int at = JetStreamPageFormat.writeLengths(page, start, subject.length(), ACK.length(), headers.length());
        byte[] rest = (subject + ACK + headers + data).getBytes(StandardCharsets.UTF_8);
        System.arraycopy(rest, 0, page, at, rest.length);
        return at + rest.length;
    }

    private void publish(String... texts) {
        int[] ends = new int[texts.length];
        int end = 0;
        for (int i = 0; i < texts.length; i++) {
            end += texts[i].length();
            ends[i] = end;
        }
        byte[] bytes = String.join("", texts).getBytes(StandardCharsets.UTF_8);
        accounts.global().router().publish(new MessagePage(Subject.of("inbox"), bytes, ends, Term.of(1), null));
    }
}
