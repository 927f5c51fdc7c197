package io.stanchion.node.admin;

import io.stanchion.gateway.mqtt.MqttSessionStatus;
import io.stanchion.proto.admin.MqttSessionInfo;
import io.stanchion.proto.jetstream.BatchQuery;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.MessageBatch;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.StoredMessage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the MQTT sessions of all accounts, which share the limits. Each instance serves one listing, on the thread of its caller. */
final class MqttSessionLister {
    private static final int PAGE_MESSAGES = 256;
    private static final int PAGE_BYTES = 128 << 10;
    private static final long READ_BYTES_MAX = 16 << 20;
    private static final int SESSIONS_MAX = 50_000;
    private static final int FILTERS_MAX = 10;
    private static final int FILTER_LETTERS_MAX = 200;

    private final StreamInventory inventory;
    private final long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(8);

    /** By account and client ID. */
    private final Map<String, MqttSessionInfo> found = new TreeMap<>();

    private long bytes;

    record Listing(List<MqttSessionInfo> sessions, boolean isComplete) {}

    /** The values of the counters and of the clock at which the share of an account ends. */
    private record Share(int sessions, long bytes, long nanos) {}

    MqttSessionLister(StreamInventory inventory) {
        this.inventory = inventory;
    }

    Listing list() throws InterruptedException {
        // The small accounts come first, so that the large ones get what is left over.
        List<StoredStream> streams = inventory.view().accounts().keySet().stream()
                .flatMap(account -> Stream.ofNullable(inventory.view().stream(account, MqttSessionStatus.STREAM)))
                .sorted(Comparator.comparingLong(stream -> stream.state().getNumSubjects()))
                .toList();
        Map<Long, Map<String, Long>> lags = new HashMap<>();
        for (StreamConsumerSnapshot consumer : inventory.observe(streams).consumers()) {
            lags.computeIfAbsent(consumer.stream().id(), id -> new HashMap<>()).put(consumer.name(), consumer.lag());
        }
        boolean isComplete = true;
        for (int i = 0; i < streams.size(); i++) {
            StoredStream stream = streams.get(i);
            isComplete &= tryRead(stream, lags.getOrDefault(stream.id(), Map.of()), shareAmong(streams.size() - i));
        }
        return new Listing(List.copyOf(found.values()), isComplete);
    }

    private Share shareAmong(int accounts) {
        long now = System.nanoTime();
        return new Share(
                found.size() + (SESSIONS_MAX - found.size()) / accounts,
                bytes + (READ_BYTES_MAX - bytes) / accounts,
                now + (deadlineNanos - now) / accounts);
    }

    /** A session that changes meanwhile moves to the end of the stream, so the pages have no fixed last sequence. */
    private boolean tryRead(StoredStream stream, Map<String, Long> lags, Share share) throws InterruptedException {
        long next = 1;
        MessageBatch page;
        do {
            page = found.size() < share.sessions && bytes < share.bytes ? page(stream, next, share.nanos) : null;
            if (page == null) {
                return false;
            }
            bytes += page.getBytes();
            for (StoredMessage message : page.getMessagesList()) {
                next = message.getSequence() + 1;
                MqttSessionStatus.of(message)
                        .ifPresent(session -> found.put(
                                stream.account() + " " + message.getSubject().toStringUtf8(),
                                describe(session, message.getTimeNanos(), lags)
                                        .setAccount(stream.account())
                                        .build()));
            }
        } while (page.getMessagesCount() > 0 && next <= stream.state().getLastSeq());
        return true;
    }

    /** Null if the leader does not answer in time. */
    private @Nullable MessageBatch page(StoredStream stream, long from, long endNanos) throws InterruptedException {
        MessageQuery.Builder messages = MessageQuery.newBuilder()
                .setNextBySubject(MqttSessionStatus.SUBJECTS)
                .setSeq(from)
                .setBatch(BatchQuery.newBuilder()
                        .setMaxMessages(PAGE_MESSAGES)
                        .setMaxBytes(PAGE_BYTES)
                        .setStreamId(stream.id()));
        LeaderRequest request = LeaderRequest.newBuilder()
                .setAccount(stream.account())
                .setRead(Query.newBuilder().setStream(stream.name()).setMessage(messages))
                .build();
        BlockingQueue<LeaderReply> answer = new ArrayBlockingQueue<>(1);
        inventory.view().leader().call(request, () -> endNanos - System.nanoTime() > 0, answer::add);
        LeaderReply reply = answer.poll(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        return reply == null || reply.getFailure() != LeaderReply.Failure.NONE
                ? null
                : reply.getRead().getBatch();
    }

    private MqttSessionInfo.Builder describe(MqttSessionStatus session, long storedNanos, Map<String, Long> lags) {
        MqttSessionInfo.Builder info = MqttSessionInfo.newBuilder()
                .setClientId(session.clientId())
                .setOnline(session.isOnline())
                .setPersistent(session.isPersistent())
                .setSubscriptions(session.filters().size());
        session.filters().stream().limit(FILTERS_MAX).forEach(filter -> info.addFilters(shown(filter)));
        if (lags.keySet().containsAll(session.consumers())) {
            info.setQueued(session.consumers().stream()
                    .mapToLong(name -> lags.getOrDefault(name, 0L))
                    .sum());
        }
        return session.isOnline() ? info : info.setOfflineMillis(inventory.millisSince(storedNanos));
    }

    private static String shown(String filter) {
        return filter.length() > FILTER_LETTERS_MAX ? filter.substring(0, FILTER_LETTERS_MAX) + "..." : filter;
    }
}
