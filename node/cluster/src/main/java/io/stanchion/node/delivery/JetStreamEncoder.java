package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.JetStreamPageFormat;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.raftsm.delivery.ConsumerIsolation;
import io.stanchion.raftsm.delivery.jetstream.Destination;
import io.stanchion.raftsm.delivery.jetstream.JetStreamConsumers;
import io.stanchion.raftsm.delivery.jetstream.OutgoingMessage;
import io.stanchion.raftsm.delivery.jetstream.StatusMessage;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes what JetStream members send, and publishes it: in order for each member and connection. Small messages to the same destination are
 * collected in a page. A connection gets nothing while a large message is on its way to it. Owned by the thread {@code leader-term}.
 */
final class JetStreamEncoder {
    /** Statuses are not charged to anybody. So they are dropped while this many items wait, and their requests time out. */
    private static final int WAITING_ITEMS_MAX = 1_024;

    private final SendLoop loop;
    private final ConsumerIsolation isolation;
    private final Function<String, Router> routers;
    private final JetStreamConsumers consumers;

    /** Only those that have something to send, or wait for their large message. */
    private final Map<OutboxKey, Outbox> outboxes = new LinkedHashMap<>();

    /** The large messages in the outboxes. */
    private final NavigableSet<Unsent> unsent = new TreeSet<>(Comparator.comparingLong(Unsent::member)
            .thenComparingLong(Unsent::sequence)
            .thenComparingLong(Unsent::outboxId));

    private long lastOutboxId;

    // The page that is being filled. One is enough, because one member sends at a time.
    private long pageMember;
    private @Nullable Destination pageDestination;
    private @Nullable AuthorizedRecipient pageRecipient;
    private byte[] bytes = new byte[1024];
    private int[] ends = new int[16];
    private int count;

    private record OutboxKey(long member, int connection) {}

    private record Unsent(long member, long sequence, long outboxId) {}

    /** What one member has yet to send to one connection. */
    private final class Outbox {
        final long id = ++lastOutboxId;
        final long member;

        /** Each item publishes something. */
        final Deque<Runnable> items = new ArrayDeque<>();

        boolean isWaiting;
        boolean isMemberGone;

        Outbox(long member) {
            this.member = member;
        }

        /** The rest is dropped, because it must not overtake the item that has failed. */
        void onFault(RuntimeException cause) {
            items.clear();
            unsent.removeIf(each -> each.outboxId == id);
            isolation.suspend(member, cause);
        }

        /** Returns whether all was sent. */
        boolean tryFlush() {
            while (!items.isEmpty() && !loop.large().isBusy(this) && loop.mayDeliver()) {
                try {
                    if (items.element() instanceof LargeItem large) {
                        large.run();
                    } else {
                        items.remove().run();
                    }
                } catch (RuntimeException e) {
                    onFault(e);
                }
            }
            isWaiting |= !items.isEmpty();
            return items.isEmpty() && !loop.large().isBusy(this);
        }
    }

    /** @param routers by the name of the account */
    JetStreamEncoder(
            SendLoop loop,
            Function<String, Router> routers,
            JetStreamConsumers consumers,
            ConsumerIsolation isolation) {
        this.isolation = isolation;
        this.consumers = consumers;
        this.loop = loop;
        this.routers = routers;
    }

    Destination.Reach reach(long member, Destination to) {
        Destination.Listener listener = to.listener();
        Router router = routers.apply(listener.account());
        Subject subject = Subject.ofBytes(listener.subject().toByteArray());
        Object found = listener.isExact()
                ? router.boundDestination(subject, groupOf(to), to.recipient())
                : router.destination(subject, to.recipient());
        // The messages travel through the node that has applied the import.
        Object firstHop =
                to.isImported() ? routers.apply(to.account()).destination(subjectOf(to), to.recipient()) : found;
        if (found == null || firstHop == null) {
            return Destination.Reach.ABSENT;
        }
        Outbox outbox = outboxes.get(new OutboxKey(member, to.connection()));
        boolean isBusy = outbox != null && (loop.large().isBusy(outbox) || outbox.items.peek() instanceof LargeItem);
        return !isBusy && router.isWritable(subject, found) && (!to.isImported() || router.isWritable(firstHop))
                ? Destination.Reach.READY
                : Destination.Reach.CONGESTED;
    }

    void add(long member, Destination to, OutgoingMessage message) {
        LargeMessageReference large = message.large();
        if (large == null && message.size() <= SendLoop.SMALL_BYTES_MAX) {
            addToPage(member, to, message);
            return;
        }
        endPage();
        Outbox outbox = outboxOf(member, to);
        AuthorizedRecipient recipient = route(member, to, message);
        Subject reply = JetStreamDelivery.reply(
                ByteBuffer.wrap(message.ackSubject(), 0, message.ackSubjectLength()),
                message.subject().asReadOnlyByteBuffer());
        ByteString headers = message.headers();
        if (large != null) {
            var unread = new LargeMessage(message.stream(), message.sequence(), headers, large, ByteString.EMPTY);
            Unsent key = new Unsent(member, message.sequence(), outbox.id);
            unsent.add(key);
            outbox.items.add(new LargeItem(key, outbox, to, recipient, reply, unread));
        } else {
            int headerBytes = headers.size();
            byte[] content = new byte[headerBytes + message.data().size()];
            write(message.data(), content, write(headers, content, 0));
            outbox.items.add(() -> publish(to, recipient, reply, headerBytes, Unpooled.wrappedBuffer(content)));
        }
    }

    void add(long member, Destination to, StatusMessage status) {
        endPage();
        Outbox outbox = outboxOf(member, to);
        if (!outbox.isWaiting || outbox.items.size() < WAITING_ITEMS_MAX) {
            byte[] block = status.toHeaderBlock();
            Subject reply = status.reply().isEmpty() ? null : Subject.of(status.reply());
            outbox.items.add(() -> publish(to, to.recipient(), reply, block.length, Unpooled.wrappedBuffer(block)));
        }
    }

    /** The first of these messages that waits for its data; 0 if there is none. */
    long firstUnsent(long member, SequenceSpan messages) {
        if (unsent.isEmpty()) {
            return 0;
        }
        Unsent from = new Unsent(member, messages.first(), 0);
        for (Unsent each : unsent.subSet(from, new Unsent(member, messages.last(), Long.MAX_VALUE))) {
            if (messages.contains(each.sequence())) {
                return each.sequence();
            }
        }
        return 0;
    }

    /** What is queued is still sent, unless it waits for object storage. */
    void onMemberGone(long member) {
        outboxes.forEach((key, outbox) -> outbox.isMemberGone |= key.member() == member);
    }

    /** Publishes all that need not wait. */
    void flush() {
        endPage();
        if (!outboxes.isEmpty()) {
            outboxes.values().removeIf(Outbox::tryFlush);
        }
    }

    private void addToPage(long member, Destination to, OutgoingMessage message) {
        if (member != pageMember || !Objects.equals(to, pageDestination)) {
            endPage();
            pageRecipient = route(member, to, message);
        }
        int start = count == 0 ? 0 : ends[count - 1];
        int end = start + JetStreamPageFormat.LENGTHS_BYTES + message.size();
        if (end > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * end);
        }
        encode(message, bytes, start);
        if (count == ends.length) {
            ends = Arrays.copyOf(ends, 2 * count);
        }
        ends[count++] = end;
        pageMember = member;
        pageDestination = to; // last, so that an exception leaves no empty page to the next member
    }

    /** Writes a message in the {@link JetStreamPageFormat}. */
    static void encode(OutgoingMessage message, byte[] target, int start) {
        ByteString subject = message.subject();
        ByteString headers = message.headers();
        int ackBytes = message.ackSubjectLength();
        int at = JetStreamPageFormat.writeLengths(target, start, subject.size(), ackBytes, headers.size());
        at = write(subject, target, at);
        System.arraycopy(message.ackSubject(), 0, target, at, ackBytes);
        write(message.data(), target, write(headers, target, at + ackBytes));
    }

    /** Moves the page to its outbox. */
    private void endPage() {
        Destination to = pageDestination;
        if (to != null) {
            byte[] content = Arrays.copyOf(bytes, ends[count - 1]);
            var page = new MessagePage(subjectOf(to), content, Arrays.copyOf(ends, count), loop.term(), pageRecipient);
            outboxOf(pageMember, to).items.add(() -> routers.apply(to.account()).publish(page));
            pageDestination = null;
            count = 0;
        }
    }

    private Outbox outboxOf(long member, Destination to) {
        return outboxes.computeIfAbsent(new OutboxKey(member, to.connection()), first -> new Outbox(member));
    }

    private void publish(
            Destination to, AuthorizedRecipient recipient, @Nullable Subject reply, int headerBytes, ByteBuf content) {
        routers.apply(to.account())
                .publish(new Message(subjectOf(to), reply, headerBytes, content, loop.term(), null, recipient));
    }

    /** Tells the consumer the route of its next messages, and returns their recipient. */
    private AuthorizedRecipient route(long member, Destination to, OutgoingMessage message) {
        if (!message.isTracked()) {
            return to.recipient();
        }
        List<String> nodes = routers.apply(to.account()).nodesOf(subjectOf(to), groupOf(to), to.recipient());
        message.routeThrough(routeOf(nodes));
        return to.recipient().tracked(member, nodes);
    }

    /** @param nodes a result of {@link Router#nodesOf} */
    static List<String> routeOf(List<String> nodes) {
        return nodes.contains(Router.THIS_NODE) ? List.of() : nodes;
    }

    private static @Nullable Subject groupOf(Destination to) {
        return to.listener().queueGroup().isEmpty()
                ? null
                : Subject.of(to.listener().queueGroup());
    }

    private static Subject subjectOf(Destination to) {
        return Subject.ofBytes(to.subject().toByteArray());
    }

    private static int write(ByteString part, byte[] target, int at) {
        part.copyTo(target, at);
        return at + part.size();
    }

    /** A message whose data is not read yet. It stays the first item of its outbox until it is sent. */
    private final class LargeItem implements Runnable, LargeDeliveries.Receiver {
        private final Unsent key;
        private final Outbox outbox;
        private final Destination to;
        private final AuthorizedRecipient recipient;
        private final Subject reply;
        private final LargeMessage message;
        private boolean hasStalled;

        LargeItem(
                Unsent key,
                Outbox outbox,
                Destination to,
                AuthorizedRecipient recipient,
                Subject reply,
                LargeMessage message) {
            this.key = key;
            this.outbox = outbox;
            this.to = to;
            this.recipient = recipient;
            this.reply = reply;
            this.message = message;
        }

        @Override
        public void run() {
            Owner owner = Owner.of(to.account(), to.recipient().login().user(), outbox.id);
            loop.large().start(outbox, owner, message, this);
        }

        @Override
        public boolean isReady() {
            return loop.mayDeliver();
        }

        @Override
        public void send(ByteBuf content) {
            publish(to, recipient, reply, message.head().size(), content);
            skip();
        }

        @Override
        public void skip() {
            outbox.items.remove();
            unsent.remove(key);
            consumers.restartAckWait(key.member(), key.sequence(), hasStalled);
        }

        /** The client may give up its pull meanwhile, so this delivery does not count as a failure. */
        @Override
        public void onStalled() {
            hasStalled = true;
            consumers.restartAckWait(key.member(), key.sequence(), hasStalled);
        }

        @Override
        public boolean isAbandoned() {
            return outbox.isMemberGone || reach(outbox.member, to) == Destination.Reach.ABSENT;
        }

        @Override
        public void onFault(RuntimeException cause) {
            outbox.onFault(cause);
        }

        /** Each iteration flushes the outboxes, and the consumers poll a congested destination. */
        @Override
        public void onIdle() {}
    }
}
