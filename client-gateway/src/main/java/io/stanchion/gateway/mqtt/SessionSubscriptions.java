package io.stanchion.gateway.mqtt;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.memory.ShrinkingMap;
import io.stanchion.limit.Limit;
import io.stanchion.proto.mqtt.FilterRecord;
import io.stanchion.proto.mqtt.SessionRecord;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The topic filters of a session. Each subscribes in the router, and with QoS 1 or 2 it also has a consumer. The session record names a consumer
 * before it is created and until it is deleted, so a crash leaves none behind. Owned by the connection's event loop.
 *
 * <p>The connection is paused during a request. Each filter is a task of its own, because a turn cannot end within a task.
 */
public final class SessionSubscriptions {
    /** What all filters may take in the session record. */
    private static final int RECORD_BYTES_MAX = 512 << 10;

    private static final int FILTER_RECORD_BYTES = 32;
    private static final int FILTER_BYTES = 256;

    /** With its subscription in the router. */
    private static final int READER_BYTES = 1024;

    private final SessionContext context;
    private final SessionWriter writer;
    private final OutboundMessages outbound;
    private final RetainedSender retained;
    private final String clientId;
    private final SessionRecord identity;

    /** The pattern is also the sid. */
    private final Map<Subject, MqttSubscription> byPattern = new ShrinkingMap<>();

    private final Map<Subject, MqttSubscription> byParentSid = new ShrinkingMap<>();
    private long lastConsumer;
    private int recordBytes;

    /** One entry of a SUBSCRIBE. */
    public record Request(String filter, int qos) {}

    SessionSubscriptions(
            SessionContext context, SessionWriter writer, OutboundMessages outbound, StoredSession stored) {
        this.context = context;
        this.writer = writer;
        this.outbound = outbound;
        this.retained = new RetainedSender(context, outbound);
        this.clientId = stored.clientId();
        this.identity = MqttSession.identityOf(stored.record());
        this.lastConsumer = stored.record().getLastConsumer();
        for (FilterRecord filter : stored.record().getFiltersList()) {
            MqttSubscription restored = add(Subject.ofBytes(filter.getPattern().toByteArray()));
            restored.qos = filter.getQos();
            if (filter.getConsumer() != 0) {
                restored.reader = new ConsumerReader(
                        context, outbound, restored, identity, filter.getConsumer(), filter.getPosition());
            }
        }
    }

    static long heapBytes(FilterRecord filter) {
        return heapBytes(filter.getPattern().size()) + (filter.getConsumer() == 0 ? 0 : READER_BYTES);
    }

    private static long heapBytes(int patternBytes) {
        return FILTER_BYTES + 2L * patternBytes;
    }

    /** Whether a connection can have all subscriptions of a session, by their number and by their memory. */
    enum Fit {
        NOW,
        /** When the node has memory again. */
        LATER,
        NEVER
    }

    static Fit fit(SessionContext context, SessionRecord record) {
        long inRouter = record.getFiltersCount();
        long bytes = MqttSession.heapBytes(record);
        for (FilterRecord filter : record.getFiltersList()) {
            Subject pattern = Subject.ofBytes(filter.getPattern().toByteArray());
            bytes += context.client.subscriptionBytes(pattern, pattern);
            Subject parent = Topics.parentOf(pattern);
            if (parent != null) {
                inRouter++;
                bytes += context.client.subscriptionBytes(parent, parentSid(pattern));
            }
        }
        if (inRouter > context.client.subscriptionsMax()) {
            return Fit.NEVER;
        } else if (!context.tryGrow(bytes)) {
            return context.isModest(bytes) ? Fit.LATER : Fit.NEVER;
        }
        context.shrink(bytes);
        return Fit.NOW;
    }

    void addTo(SessionRecord.Builder record) {
        record.setLastConsumer(lastConsumer);
        for (MqttSubscription each : byPattern.values()) {
            if (each.reader != null || !identity.getClean()) {
                record.addFilters(each.toRecord());
            }
        }
    }

    /** Runs one task for each item, and continues when all their results are complete. */
    private <T> void forEach(Collection<T> items, Function<T, CompletableFuture<?>> step, Runnable next) {
        CompletableFuture<?>[] steps = items.stream()
                .map(item -> OrderedActions.NOW.thenComposeAsync(start -> step.apply(item), context::execute))
                .toArray(CompletableFuture<?>[]::new);
        context.after(CompletableFuture.allOf(steps), done -> next.run());
    }

    /** Continues the stored subscriptions that the client is still permitted. No message is sent before {@code accept} has run. */
    void resume(Runnable accept) {
        forEach(byPattern.values(), this::restore, () -> {
            accept.run();
            Set<Long> consumers = new HashSet<>();
            for (MqttSubscription each : byPattern.values()) {
                ConsumerReader reader = each.reader;
                if (reader != null) {
                    consumers.add(reader.number);
                    if (!reader.isSuspended()) {
                        context.execute(reader::restart);
                    }
                }
            }
            outbound.resume(consumers, retained);
            context.client.resume();
        });
    }

    /** A denied subscription stays in the session. Otherwise a mistake in the permissions would delete its backlog. */
    private CompletableFuture<?> restore(MqttSubscription subscription) {
        if (!context.client.maySubscribe(subscription.pattern)) {
            if (subscription.reader != null) {
                subscription.reader.suspend();
            }
            return OrderedActions.NOW;
        } else if (!tryListen(subscription)) {
            return CompletableFuture.failedFuture(SessionException.outOfMemory());
        }
        return subscription.reader == null ? OrderedActions.NOW : subscription.reader.put(clientId);
    }

    /** @param packetBytes the size of the packet, which stays in memory until it is answered */
    public void onSubscribe(int packetId, List<Request> requests, int packetBytes) {
        long bytes = begin(requests.size(), packetBytes);
        Map<String, MqttSubscription> granted = new LinkedHashMap<>();
        Set<MqttSubscription> withNewConsumer = new LinkedHashSet<>();
        Runnable answer = () -> {
            byte[] results = new byte[requests.size()];
            for (int i = 0; i < results.length; i++) {
                MqttSubscription result = granted.get(requests.get(i).filter);
                results[i] = result == null || result.isRemoved ? Packets.SUBSCRIPTION_REFUSED : (byte) result.qos;
            }
            granted.values().stream().filter(each -> !each.isRemoved).forEach(retained::add);
            end(Packets.subAck(packetId, results), bytes);
        };
        // A clean session commits too: the retained messages that its client has published are then stored.
        forEach(
                lastOfEachPattern(requests),
                request -> subscribe(request, granted, withNewConsumer),
                () -> context.after(writer.commit(), done -> forEach(withNewConsumer, this::createConsumer, answer)));
    }

    /** Two changes of one subscription must not run at the same time. */
    private static Collection<Request> lastOfEachPattern(List<Request> requests) {
        Map<Subject, Request> last = new LinkedHashMap<>();
        for (Request request : requests) {
            Subject pattern = Topics.toPattern(request.filter);
            if (pattern != null) {
                last.put(pattern, request);
            }
        }
        return last.values();
    }

    private long begin(int filters, int packetBytes) {
        long bytes = 2L * packetBytes + (long) FILTER_BYTES * filters;
        context.client.pause();
        if (!context.tryGrow(bytes)) {
            context.client.close(SessionException.outOfMemory());
        }
        return bytes;
    }

    private void end(byte[] answer, long bytes) {
        context.shrink(bytes);
        context.client.write(answer);
        context.client.resume();
    }

    private CompletableFuture<?> subscribe(
            Request request, Map<String, MqttSubscription> granted, Set<MqttSubscription> withNewConsumer) {
        Subject pattern = requireNonNull(Topics.toPattern(request.filter));
        if (!context.client.maySubscribe(pattern)) {
            return OrderedActions.NOW;
        }
        MqttSubscription subscription = byPattern.get(pattern);
        if (subscription == null && recordBytes >= RECORD_BYTES_MAX) {
            context.record(Limit.MAX_SUBSCRIPTIONS, "an MQTT session has too many filters account={} user={}");
        } else if (subscription == null && context.tryGrow(heapBytes(pattern.length()))) {
            subscription = add(pattern);
        }
        if (subscription == null
                || !tryListen(subscription)
                || (request.qos > 0 && subscription.reader == null && !context.tryGrow(READER_BYTES))) {
            context.client.warn(
                    "a subscription exceeds max_subscriptions, 512 KB of filters, or the user's share of the memory; unsubscribe, or use wildcards");
            return subscription == null ? OrderedActions.NOW : remove(subscription);
        }
        granted.put(request.filter, subscription);
        subscription.holdRouted();
        subscription.qos = Math.min(request.qos, context.options.downgradesQos2Subscribe() ? 1 : 2);
        if (request.qos > 0 && subscription.reader == null) {
            subscription.reader = new ConsumerReader(context, outbound, subscription, identity, ++lastConsumer, 0);
            withNewConsumer.add(subscription);
        } else if (request.qos > 0 && requireNonNull(subscription.reader).isSuspended()) {
            return requireNonNull(subscription.reader).put(clientId); // the consumer may have expired
        }
        return request.qos == 0 ? deleteConsumer(subscription) : OrderedActions.NOW;
    }

    private MqttSubscription add(Subject pattern) {
        MqttSubscription added = new MqttSubscription(pattern);
        byPattern.put(pattern, added);
        recordBytes += FILTER_RECORD_BYTES + pattern.length();
        return added;
    }

    private boolean tryListen(MqttSubscription subscription) {
        Subject parent = Topics.parentOf(subscription.pattern);
        if (parent != null
                && context.client.publisher().permissions().subscribe().permits(parent)) {
            Subject sid = parentSid(subscription.pattern);
            byParentSid.put(sid, subscription);
            if (!context.client.trySubscribe(parent, sid)) {
                return false;
            }
        }
        return context.client.trySubscribe(subscription.pattern, subscription.pattern);
    }

    private static Subject parentSid(Subject pattern) {
        return Subject.of(pattern + " parent");
    }

    private CompletableFuture<?> createConsumer(MqttSubscription subscription) {
        return requireNonNull(subscription.reader)
                .put(clientId)
                .exceptionallyComposeAsync(
                        failure -> {
                            context.client.warn("a subscription is refused: "
                                    + SessionException.of(failure).getMessage());
                            return remove(subscription)
                                    .thenComposeAsync(done -> writer.commit(), context::execute)
                                    .thenApply(done -> false);
                        },
                        context::execute);
    }

    /** @param packetBytes see {@link #onSubscribe} */
    public void onUnsubscribe(int packetId, List<String> filters, int packetBytes) {
        long bytes = begin(filters.size(), packetBytes);
        forEach(
                filters,
                filter -> {
                    Subject pattern = Topics.toPattern(filter);
                    MqttSubscription known = pattern == null ? null : byPattern.get(pattern);
                    return known == null || known.isRemoved ? OrderedActions.NOW : remove(known);
                },
                () -> context.after(
                        writer.commitIfPersistent(), done -> end(Packets.ack(Packets.UNSUBACK, packetId), bytes)));
    }

    private CompletableFuture<?> remove(MqttSubscription subscription) {
        subscription.isRemoved = true;
        subscription.sendHeld();
        retained.remove(subscription);
        context.client.unsubscribe(subscription.pattern);
        context.client.unsubscribe(parentSid(subscription.pattern));
        byParentSid.remove(parentSid(subscription.pattern));
        return deleteConsumer(subscription)
                .thenRunAsync(
                        () -> {
                            byPattern.remove(subscription.pattern);
                            recordBytes -= FILTER_RECORD_BYTES + subscription.pattern.length();
                            context.shrink(heapBytes(subscription.pattern.length()));
                        },
                        context::execute);
    }

    private CompletableFuture<?> deleteConsumer(MqttSubscription subscription) {
        ConsumerReader reader = subscription.reader;
        if (reader == null) {
            return OrderedActions.NOW;
        }
        reader.close();
        return context.store
                .deleteConsumer(reader.name)
                .thenRunAsync(
                        () -> {
                            subscription.reader = null;
                            context.shrink(READER_BYTES);
                        },
                        context::execute);
    }

    /** Sends a borrowed message of the router with QoS 0. */
    public void onRouted(Message message, Subject sid) {
        MqttSubscription subscription = byPattern.containsKey(sid) ? byPattern.get(sid) : byParentSid.get(sid);
        if (subscription == null
                || Topics.isHidden(message.subject(), subscription.pattern)
                || (subscription.qos > 0 && context.store.copies().isStored(message))) {
            return;
        }
        byte[] topic = Topics.toTopic(message.subject());
        if (topic == null) {
            return;
        }
        ByteBuf content = message.content();
        int payloadBytes = content.readableBytes() - message.headerBytes();
        long heldBytes = heapBytes(message.subject().length()) + payloadBytes;
        if (subscription.held != null
                && payloadBytes <= ChunkedBuffer.SMALL_BYTES_MAX
                && context.tryBuffer(heldBytes)) {
            byte[] payload = ByteBufUtil.getBytes(content, content.writerIndex() - payloadBytes, payloadBytes);
            ApplicationMessage copy =
                    new ApplicationMessage(message.subject(), UnsafeByteOperations.unsafeWrap(payload), 0, false);
            subscription.held.add(() -> {
                outbound.write(topic, copy, 0, 0, 0);
                context.unbuffer(heldBytes);
            });
        } else {
            subscription.sendHeld(); // overtaking the retained messages is better than being lost
            context.client.write(Packets.publishHead(topic, 0, 0, 0, payloadBytes), content, payloadBytes);
        }
    }

    void close() {
        for (MqttSubscription each : byPattern.values()) {
            if (each.reader != null) {
                context.client.execute(each.reader::close);
            }
        }
    }
}
