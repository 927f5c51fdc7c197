package io.stanchion.chaos.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An inbox of a {@link LoadClient} for responses or JetStream deliveries. Writes are buffered until the caller has to wait for a message. The
 * caller's window bounds the messages that wait here. Owned by the thread of the client's task.
 */
public final class LoadInbox {
    private static final long POLL_MILLIS = 100;
    private static final long POLLS_MAX = LoadClient.TIMEOUT.toMillis() / POLL_MILLIS;

    private final NatsSocket nats;
    private final String subject;
    private final BlockingQueue<Item> received = new LinkedBlockingQueue<>();

    /** A received message. A status, such as the end of a pull, has neither a reply subject nor a payload. */
    public record Item(String reply, ByteString payload) {}

    private LoadInbox(NatsSocket nats, String subject) {
        this.nats = nats;
        this.subject = subject;
    }

    static LoadInbox open(NatsSocket nats, String subject) throws IOException {
        LoadInbox inbox = new LoadInbox(nats, subject);
        nats.subscribe(
                subject,
                (reply, payload) -> inbox.received.add(new Item(reply, UnsafeByteOperations.unsafeWrap(payload))));
        return inbox;
    }

    public String subject() {
        return subject;
    }

    /** Publishes without a reply subject. */
    public void publish(String to, ByteString payload) throws IOException {
        nats.publish(to, "", "", payload);
    }

    /** Publishes with this inbox as the reply subject. */
    public void send(String to, ByteString payload) throws IOException {
        send(to, "", payload);
    }

    /** @param header one line */
    public void send(String to, String header, ByteString payload) throws IOException {
        nats.publish(to, subject, header, payload);
    }

    public void flush() throws IOException {
        nats.flush();
    }

    /** No other request of this inbox may be in flight. */
    public Item request(String to, ByteString payload) throws IOException, InterruptedException {
        send(to, payload);
        return take();
    }

    /** @throws IOException if the connection is closed, or no message arrives within {@link LoadClient#TIMEOUT} */
    public Item take() throws IOException, InterruptedException {
        for (long polls = 0; polls < POLLS_MAX; polls++) {
            Item next = poll();
            if (next != null) {
                return next;
            }
        }
        throw new IOException("no message within " + LoadClient.TIMEOUT.toSeconds() + " s");
    }

    /** Repeats a request until the interest of its responder has reached this node. Further responses may follow, so do not reuse the inbox. */
    public void awaitResponder(String to) throws IOException, InterruptedException {
        for (long polls = 0; polls < POLLS_MAX; polls++) {
            send(to, ByteString.EMPTY);
            if (poll() != null) {
                return;
            }
        }
        throw new IOException("no responder within " + LoadClient.TIMEOUT.toSeconds() + " s");
    }

    private @Nullable Item poll() throws IOException, InterruptedException {
        if (received.isEmpty()) {
            if (nats.closed().isDone()) {
                throw nats.closed().join();
            }
            nats.flush();
        }
        return received.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
}
