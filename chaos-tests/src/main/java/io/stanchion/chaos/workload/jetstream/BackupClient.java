package io.stanchion.chaos.workload.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Backs up {@link Streams#LOG} again and again, and restores it under other names. A fault may end any attempt; a checker reads the results on disk. */
record BackupClient(Connection connection, JetStreamOptions options, AtomicBoolean stopped) implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(BackupClient.class);
    private static final Pattern DELIVER_SUBJECT = Pattern.compile("\"deliver_subject\":\"([^\"]+)\"");
    private static final Duration PAUSE = Duration.ofSeconds(3);

    /** Small, so that faults fall between the chunks. */
    private static final int CHUNK_BYTES = 4_096;

    @Override
    public void run() {
        try {
            for (int attempt = 0; !stopped.get(); attempt++) {
                copyTo(Streams.RESTORED.get(attempt % Streams.RESTORED.size()));
                TimeUnit.MILLISECONDS.sleep(PAUSE.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void copyTo(String name) throws InterruptedException {
        try {
            List<byte[]> chunks = backUp();
            api("STREAM.DELETE." + name, "");
            String response = api("STREAM.RESTORE." + name, "{\"config\":{}}");
            Matcher subject = DELIVER_SUBJECT.matcher(response);
            if (!subject.find()) {
                throw new IOException(response);
            }
            for (byte[] chunk : chunks) {
                request(subject.group(1), chunk);
            }
            log.debug("a restore has ended: {}", request(subject.group(1), new byte[0]));
        } catch (IOException | IllegalStateException e) {
            log.debug("a backup or a restore has failed", e);
        }
    }

    /** The result may be truncated, which the restore must notice. */
    private List<byte[]> backUp() throws IOException, InterruptedException {
        Subscription inbox = connection.subscribe(connection.createInbox());
        try {
            String request = "{\"no_consumers\":true,\"chunk_size\":%d,\"deliver_subject\":\"%s\"}";
            api("STREAM.SNAPSHOT." + Streams.LOG, request.formatted(CHUNK_BYTES, inbox.getSubject()));
            List<byte[]> chunks = new ArrayList<>();
            Message chunk = inbox.nextMessage(options.getRequestTimeout());
            while (chunk != null && !chunk.isStatusMessage()) {
                chunks.add(chunk.getData());
                if (chunk.getReplyTo() != null) {
                    connection.publish(chunk.getReplyTo(), new byte[0]);
                }
                chunk = inbox.nextMessage(options.getRequestTimeout());
            }
            return chunks;
        } finally {
            inbox.unsubscribe();
        }
    }

    private String api(String path, String body) throws IOException, InterruptedException {
        return request(options.getPrefix() + path, body.getBytes(UTF_8));
    }

    private String request(String subject, byte[] body) throws IOException, InterruptedException {
        Message response = stopped.get() ? null : connection.request(subject, body, options.getRequestTimeout());
        if (response == null) {
            throw new IOException("no response on " + subject);
        }
        return new String(response.getData(), UTF_8);
    }
}
