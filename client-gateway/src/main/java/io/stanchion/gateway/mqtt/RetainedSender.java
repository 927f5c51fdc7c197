package io.stanchion.gateway.mqtt;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.proto.jetstream.MessageBatch;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.jetstream.StoredMessage;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends the retained messages of new subscriptions, one page at a time and as fast as the client reads. Owned by the connection's event loop. */
final class RetainedSender {
    private static final int DECODED_BYTES = 512;
    private static final long LARGE_RETRY_MILLIS = 1_000;

    private final SessionContext context;
    private final OutboundMessages outbound;
    private final Set<MqttSubscription> waiting = new LinkedHashSet<>();
    private final Queue<Runnable> reloads = new ConcurrentLinkedQueue<>();
    private boolean isRunning;

    /** Holds the memory for the present page, if that page ends with a large message. */
    private @Nullable ChunkedBuffer large;

    private Runnable releaseLarge = () -> {};

    RetainedSender(SessionContext context, OutboundMessages outbound) {
        this.context = context;
        this.outbound = outbound;
    }

    /** Afterwards, the subscription gets its other messages. */
    void add(MqttSubscription subscription) {
        waiting.add(subscription);
        wake();
    }

    void remove(MqttSubscription subscription) {
        waiting.remove(subscription);
    }

    /** @param receiver gets null if the message was replaced or deleted */
    void reload(long sequence, Consumer<@Nullable ApplicationMessage> receiver) {
        reloads.add(() -> load(
                () -> context.store.read(
                        MqttStore.RETAINED, MessageQuery.newBuilder().setSeq(sequence)),
                page -> {
                    receiver.accept(page.getMessagesCount() == 0 ? null : tryDecode(page.getMessages(0)));
                    afterPage(page, this::next);
                }));
        wake();
    }

    private void wake() {
        if (!isRunning) {
            next();
        }
    }

    private void next() {
        isRunning = !reloads.isEmpty() || !waiting.isEmpty();
        if (!reloads.isEmpty()) {
            reloads.remove().run();
        } else if (isRunning) {
            MqttSubscription first = waiting.iterator().next();
            waiting.remove(first);
            read(first, MqttStore.PageCursor.START);
        }
    }

    private void read(MqttSubscription subscription, MqttStore.PageCursor cursor) {
        String pattern = ApplicationMessage.storedPattern(subscription.pattern);
        load(
                () -> subscription.pattern.isLiteral()
                        ? context.store.read(
                                MqttStore.RETAINED, MessageQuery.newBuilder().setLastBySubject(pattern))
                        : context.store.readPage(MqttStore.RETAINED, pattern, cursor),
                page -> send(subscription, page, 0));
    }

    /** A page for which there is no memory is dropped at once, and read again later. */
    private void load(Supplier<CompletableFuture<MessageBatch>> query, Consumer<MessageBatch> receiver) {
        load(query, 0, receiver);
    }

    private void load(
            Supplier<CompletableFuture<MessageBatch>> query, int reservedBytes, Consumer<MessageBatch> receiver) {
        Runnable retry = () -> {
            releaseLarge.run();
            context.schedule(SessionContext.RETRY_MILLIS, () -> load(query, receiver));
        };
        if (context.client.isWritable()) {
            context.after(
                    query.get().<Runnable>thenApply(page -> {
                        int largeBytes = largeBytesOf(page);
                        if (largeBytes > reservedBytes) {
                            return () -> reserve(largeBytes, () -> load(query, largeBytes, receiver));
                        }
                        return context.tryBuffer(bytesOf(page)) ? () -> receiver.accept(page) : retry;
                    }),
                    Runnable::run);
        } else {
            retry.run();
        }
    }

    private void reserve(int bytes, Runnable next) {
        releaseLarge.run();
        ChunkedBuffer buffer = new ChunkedBuffer(context.client.reserveLarge(bytes, () -> context.execute(next)));
        large = buffer;
        releaseLarge = context.hold(() -> {
            large = null;
            buffer.release();
        });
    }

    private @Nullable ApplicationMessage tryDecode(StoredMessage stored) {
        ApplicationMessage message =
                context.store.tryDecode(MqttStore.RETAINED, stored, ApplicationMessage::ofRetained);
        ChunkedBuffer buffer = large;
        if (message == null || buffer == null || message.payloadBytes() <= ChunkedBuffer.SMALL_BYTES_MAX) {
            return message;
        }
        if (!buffer.isReadable()) {
            message.payload()
                    .asReadOnlyByteBufferList()
                    .forEach(chunk -> buffer.addComponent(true, Unpooled.wrappedBuffer(chunk)));
        }
        return ApplicationMessage.of(message.subject(), buffer, message.qos(), true);
    }

    /** A large message ends its page. Returns its size, or 0. */
    private static int largeBytesOf(MessageBatch page) {
        int count = page.getMessagesCount();
        int bytes = count == 0 ? 0 : page.getMessages(count - 1).getData().size();
        return bytes > ChunkedBuffer.SMALL_BYTES_MAX ? bytes : 0;
    }

    private static long bytesOf(MessageBatch page) {
        return (long) page.getSerializedSize() - largeBytesOf(page) + (long) DECODED_BYTES * page.getMessagesCount();
    }

    private void send(MqttSubscription subscription, MessageBatch page, int from) {
        for (int i = from; i < page.getMessagesCount() && !subscription.isRemoved; i++) {
            StoredMessage stored = page.getMessages(i);
            ApplicationMessage message = stored.getData().isEmpty() ? null : tryDecode(stored);
            if (message != null
                    && !outbound.trySend(message, subscription, OutboundMessages.RETAINED, stored.getSequence())) {
                int unsent = i;
                if (large == null) {
                    context.schedule(SessionContext.RETRY_MILLIS, () -> send(subscription, page, unsent));
                } else {
                    // Others may wait for the memory of the large message.
                    var rest = new MqttStore.PageCursor(page.getStreamId(), stored.getSequence(), page.getUpToSeq());
                    afterPage(page, () -> context.schedule(LARGE_RETRY_MILLIS, () -> read(subscription, rest)));
                }
                return;
            }
        }
        int count = page.getMessagesCount();
        boolean isLast =
                count == 0 || count == page.getSelected() || subscription.pattern.isLiteral() || subscription.isRemoved;
        afterPage(
                page, isLast ? () -> finish(subscription) : () -> read(subscription, MqttStore.PageCursor.after(page)));
    }

    private void afterPage(MessageBatch page, Runnable next) {
        outbound.afterOutput(() -> {
            context.unbuffer(bytesOf(page));
            releaseLarge.run();
            releaseLarge = () -> {};
            context.execute(next);
        });
    }

    private void finish(MqttSubscription subscription) {
        subscription.sendHeld();
        if (subscription.reader != null) {
            subscription.reader.start();
        }
        next();
    }
}
