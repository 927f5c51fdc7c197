package io.stanchion.gateway.mqtt;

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

    private final SessionContext context;
    private final OutboundMessages outbound;
    private final Set<MqttSubscription> waiting = new LinkedHashSet<>();
    private final Queue<Runnable> reloads = new ConcurrentLinkedQueue<>();
    private boolean isRunning;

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
        Runnable retry = () -> context.schedule(SessionContext.RETRY_MILLIS, () -> load(query, receiver));
        if (context.client.isWritable()) {
            context.after(
                    query.get()
                            .<Runnable>thenApply(
                                    page -> context.tryBuffer(bytesOf(page)) ? () -> receiver.accept(page) : retry),
                    Runnable::run);
        } else {
            retry.run();
        }
    }

    private @Nullable ApplicationMessage tryDecode(StoredMessage stored) {
        return context.store.tryDecode(MqttStore.RETAINED, stored, ApplicationMessage::ofRetained);
    }

    private static long bytesOf(MessageBatch page) {
        return page.getSerializedSize() + (long) DECODED_BYTES * page.getMessagesCount();
    }

    private void send(MqttSubscription subscription, MessageBatch page, int from) {
        for (int i = from; i < page.getMessagesCount() && !subscription.isRemoved; i++) {
            StoredMessage stored = page.getMessages(i);
            ApplicationMessage message = stored.getData().isEmpty() ? null : tryDecode(stored);
            if (message != null
                    && !outbound.trySend(message, subscription, OutboundMessages.RETAINED, stored.getSequence())) {
                int unsent = i;
                context.schedule(SessionContext.RETRY_MILLIS, () -> send(subscription, page, unsent));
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
