package io.stanchion.node.admin;

import io.stanchion.gateway.mqtt.MqttSessionStatus;
import io.stanchion.node.admin.ChannelInventory.BusyLeaderException;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.MqttSessionInfo;
import io.stanchion.proto.admin.MqttSessionsRequest;
import io.stanchion.proto.jetstream.BatchQuery;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.MessageBatch;
import io.stanchion.proto.jetstream.MessageQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.StoredMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads the MQTT sessions of all accounts from their streams. Each instance serves one listing, on the thread of its caller. */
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

    MqttSessionLister(StreamInventory inventory) {
        this.inventory = inventory;
    }

    void list(MqttSessionsRequest request, AdminReply.Builder reply)
            throws AdminException, BusyLeaderException, InterruptedException {
        try {
            for (String account : inventory.view().accounts().keySet()) {
                StoredStream stream = inventory.view().stream(account, MqttSessionStatus.STREAM);
                if (stream != null && !isFull()) {
                    read(stream);
                }
            }
        } catch (TimeoutException e) {
            throw new BusyLeaderException(e);
        }
        reply.addAllMqttSessions(ListSelection.of(request).page(List.copyOf(found.values()), reply));
        if (isFull()) {
            reply.addParagraphs("Only " + found.size() + " sessions were read; there may be more.");
        }
    }

    private boolean isFull() {
        return found.size() >= SESSIONS_MAX || bytes >= READ_BYTES_MAX;
    }

    /** A session that changes meanwhile moves to the end of the stream, so the pages have no fixed last sequence. */
    private void read(StoredStream stream) throws InterruptedException, TimeoutException {
        Map<String, Long> lags = new HashMap<>();
        inventory.consumers(List.of(stream)).forEach(consumer -> lags.put(consumer.name(), consumer.lag()));
        long next = 1;
        MessageBatch page;
        do {
            page = page(stream, next);
            bytes += page.getBytes();
            for (StoredMessage message : page.getMessagesList()) {
                next = message.getSequence() + 1;
                MqttSessionStatus.of(message)
                        .ifPresent(session -> found.put(
                                stream.account() + " " + session.clientId(),
                                describe(session, message.getTimeNanos(), lags)
                                        .setAccount(stream.account())
                                        .build()));
            }
        } while (!isFull()
                && page.getMessagesCount() > 0
                && next <= stream.state().getLastSeq());
    }

    private MessageBatch page(StoredStream stream, long from) throws InterruptedException, TimeoutException {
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
        inventory.view().leader().call(request, answer::add);
        LeaderReply reply = answer.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (reply == null || reply.getFailure() != LeaderReply.Failure.NONE) {
            throw new TimeoutException("no leader has answered");
        }
        return reply.getRead().getBatch();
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

    /** The list needs no login, and whoever knows an inbox can send replies to it. */
    private static String shown(String filter) {
        if (filter.startsWith("_INBOX/")) {
            return "_INBOX/hidden";
        }
        return filter.length() > FILTER_LETTERS_MAX ? filter.substring(0, FILTER_LETTERS_MAX) + "..." : filter;
    }
}
