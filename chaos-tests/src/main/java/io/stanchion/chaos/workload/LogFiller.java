package io.stanchion.chaos.workload;

import io.nats.client.Connection;
import io.nats.streaming.NatsStreaming;
import io.nats.streaming.Options;
import io.nats.streaming.StreamingConnection;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeoutException;

/**
 * Messages on a separate channel without subscribers: they make the Raft log so long that its beginning is purged,
 * or that it needs more disk space.
 */
public final class LogFiller {
    /** The checkers ignore the channels whose names begin with this one. */
    public static final String CHANNEL = "ballast";

    /** Enough to purge the beginning of a log with {@code raft_log_budget: 64MB}. */
    public static final long PURGE_BYTES = 80L << 20;

    private static final int MESSAGE_BYTES = 512 << 10;

    private LogFiller() {}

    /** Returns when everything is stored. */
    public static void publish(String clusterId, List<String> urls, long bytes)
            throws IOException, InterruptedException {
        byte[] payload = new byte[MESSAGE_BYTES];
        try (Connection nats = Connections.open("ballast", urls);
                StreamingConnection connection = NatsStreaming.connect(
                        clusterId,
                        "ballast",
                        new Options.Builder().natsConn(nats).build())) {
            for (int i = 0; i < bytes / MESSAGE_BYTES; i++) {
                payload[i] = (byte) i;
                connection.publish(CHANNEL, payload);
            }
        } catch (TimeoutException e) {
            throw new IOException("the filler messages were not stored in time", e);
        }
    }
}
