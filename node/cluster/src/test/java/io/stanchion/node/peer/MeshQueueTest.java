package io.stanchion.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.peer.Interest;
import io.stanchion.proto.peer.RoutedMessage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class MeshQueueTest {
    private long nanos;
    private final MeshQueue queue = new MeshQueue(1 << 20, () -> nanos);
    private final Account account = new Accounts().global();
    private final Router router = account.router();
    private final PageRecorder client = new PageRecorder();

    private static final class PageRecorder implements Subscriber {
        final List<Message> messages = new ArrayList<>();
        final List<Integer> pageCounts = new ArrayList<>();

        @Override
        public boolean deliver(Message message) {
            return messages.add(message);
        }

        @Override
        public boolean deliver(MessagePage page) {
            pageCounts.add(page.count());
            return page.offerEach(messages::add);
        }

        @Override
        public boolean takesPlainPages() {
            return true;
        }
    }

    @Test
    void shouldKeepAllFieldsOfTheMessagesInABatch() {
        PublishingClient sender = PublishingClient.remote("ann", true);
        List<Message> messages = List.of(
                new Message(
                        Subject.of("$SYS.REQ.a"),
                        Subject.of("r".repeat(200)),
                        2,
                        Unpooled.wrappedBuffer(new byte[] {1, 2, 3}),
                        null,
                        sender),
                new Message(Subject.of("$SYS.REQ.b"), null, 0, Unpooled.EMPTY_BUFFER, null, sender),
                new Message(Subject.of("$SYS.REQ.c"), null, 0, Unpooled.wrappedBuffer(new byte[] {4}), null, sender));
        messages.forEach(message ->
                queue.offer(BatchableMessage.tryCopy("SHOP", message, List.of(Subject.of("g")), IngressOrigin.LOCAL)));

        RoutedMessage routed = queue.nextFrame().getRouted().getMessages(0);

        assertThat(routed.getAccount()).isEqualTo("SHOP");
        assertThat(routed.getQueueGroupsList()).containsExactly(ByteString.copyFromUtf8("g"));
        router.subscribe(Subject.of(">"), null, SubscriptionScope.CLUSTER, client);
        deliver(routed);
        assertThat(client.messages).isEqualTo(messages);
    }

    @Test
    void shouldDeliverConsecutiveMessagesThatDifferOnlyInTheirPayloadsAsOnePage() {
        router.subscribe(Subject.of(">"), null, SubscriptionScope.CLUSTER, client);
        router.subscribe(Subject.of("imported"), null, SubscriptionScope.CLUSTER, message -> true);
        List<Message> messages = new ArrayList<>();
        for (String subject :
                List.of("a", "a", "a", "b", "ask", "ask", "headers", "headers", "imported", "imported", "a", "a")) {
            messages.add(new Message(
                    Subject.of(subject),
                    subject.equals("ask") ? Subject.of("r") : null,
                    subject.equals("headers") ? 1 : 0,
                    Unpooled.copiedBuffer(subject.repeat(messages.size()), StandardCharsets.UTF_8),
                    null,
                    PublishingClient.remote("", true)));
        }
        messages.forEach(
                message -> queue.offer(BatchableMessage.tryCopy("SHOP", message, List.of(), IngressOrigin.LOCAL)));

        deliver(queue.nextFrame().getRouted().getMessages(0));

        assertThat(client.messages).isEqualTo(messages);
        assertThat(client.pageCounts).containsExactly(3, 2);
    }

    private void deliver(RoutedMessage batch) {
        RoutedBatchReader reader = new RoutedBatchReader(batch, List.of(), account, "a");
        while (reader.deliverNext()) {}
    }

    @Test
    void shouldBatchOnlyConsecutiveMessagesWithTheSameEnvelope() {
        queue.offer(small("NEWS", PublishingClient.remote("ann")));
        queue.offer(small("NEWS", PublishingClient.remote("ann")));
        queue.offer(small("SHOP", PublishingClient.remote("ann")));
        queue.offer(small("SHOP", PublishingClient.remote("bob")));
        queue.offer(small("SHOP", PublishingClient.remote("bob", true)));
        queue.offer(small("SHOP", PublishingClient.remote("bob", true), Subject.of("g")));
        queue.add(Interest.getDefaultInstance());
        queue.offer(small("SHOP", PublishingClient.remote("bob", true), Subject.of("g")));

        assertThat(queue.nextFrame().getRouted().getMessagesList())
                .extracting(RoutedMessage::getLengthsCount)
                .containsExactly(2, 0, 0, 0, 0);
        assertThat(queue.nextFrame().hasInterest()).isTrue();
    }

    @Test
    void shouldSendALoneMessageWithoutABatch() {
        PublishingClient sender = PublishingClient.remote("ann", true);
        queue.offer(small("SHOP", sender, Subject.of("g")));

        RoutedMessage single = RoutedMessageEncoder.of(
                        "SHOP", request(sender), List.of(Subject.of("g")), IngressOrigin.LOCAL)
                .build();
        assertThat(queue.nextFrame().getRouted().getMessagesList()).containsExactly(single);
    }

    @Test
    void shouldCountEachMessageOfABatchUntilItsReceipt() {
        for (int i = 0; i < 200; i++) {
            queue.offer(small("NEWS", PublishingClient.remote("ann")));
        }
        queue.nextFrame();
        assertThat(queue.windowsOf("NEWS").plain().isCongested()).isTrue();

        queue.onReturned(queue.pollReceipt());

        assertThat(queue.bytes()).isZero();
    }

    private static BatchableMessage small(String account, PublishingClient sender, Subject... groups) {
        return BatchableMessage.tryCopy(account, request(sender), List.of(groups), IngressOrigin.LOCAL);
    }

    /** On this subject, the name of the user travels with the message. */
    private static Message request(PublishingClient sender) {
        return new Message(
                Subject.of("$SYS.REQ.a"), Subject.of("r"), 1, Unpooled.wrappedBuffer(new byte[] {1, 2}), null, sender);
    }

    @Test
    void shouldHoldDeliveriesBackWhileThePeerIsSilent() {
        nanos += MeshQueue.SILENT_NANOS_MAX;
        assertThat(queue.isWritable()).isTrue();
        nanos++;
        assertThat(queue.isWritable()).isFalse();
        queue.onHeard();
        assertThat(queue.isWritable()).isTrue();
    }

    @Test
    void shouldCountTheRequestsOfAnImporterInItsOwnWindowUntilTheirReceipt() {
        queue.offer(RoutedMessage.newBuilder()
                .setAccount("NEWS")
                .setImporter("SHOP")
                .setContent(ByteString.copyFrom(new byte[100_000]))
                .build());
        queue.nextFrame();
        assertThat(queue.windowsOf("NEWS").plain().isCongested()).isFalse();
        assertThat(queue.windowsOf("NEWS").windowOf(false, "SHOP").isCongested())
                .isTrue();

        queue.onReturned(queue.pollReceipt());
        assertThat(queue.windowsOf("NEWS").windowOf(false, "SHOP").isCongested())
                .isFalse();
    }

    @Test
    void shouldNotPauseAnExporterForTheSubscriptionsOfImporters() {
        queue.add(Interest.newBuilder()
                .setAccount("NEWS")
                .setRestricted(true)
                .setPattern(ByteString.copyFrom(new byte[100_000]))
                .build());

        assertThat(queue.windowsOf("NEWS").plain().isCongested()).isFalse();
    }

    @Test
    void shouldCountQueueGroupsByTheHeapThatTheyTakeAtThePeer() {
        queue.offer(RoutedMessage.newBuilder()
                .setAccount("NEWS")
                .addAllQueueGroups(Collections.nCopies(1_000, ByteString.copyFromUtf8("g"))) // 3 KB on the wire
                .build());

        assertThat(queue.windowsOf("NEWS").plain().isCongested()).isTrue();
    }
}
