package io.stanchion.chaos.workload.jetstream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.FetchConsumeOptions;
import io.nats.client.FetchConsumer;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.StreamContext;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.PriorityPolicy;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.Phase;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the messages of a durable consumer. While the load runs, it ignores or rejects some first deliveries. Half of its acks ask for an
 * answer. Messages come on one thread: that of the pulls, or one of the library.
 */
final class DurableReader {
    private static final Logger log = LoggerFactory.getLogger(DurableReader.class);
    private static final int IGNORED_PERCENT = 3;
    private static final int REJECTED_PERCENT = 3;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final String GROUP = "chaos";
    private static final String ORDER_KEY = "stanchion.order_key";
    private static final int PRIORITIES = 3;
    private static final int MESSAGES_PER_PAUSE = 200;
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int PULL_MESSAGES = 16;
    private static final Duration PULL_EXPIRY = Duration.ofSeconds(1);
    private static final Duration PIN_TIMEOUT = Duration.ofSeconds(2);
    private static final int MESSAGES_PER_RESET = 30;
    private static final int WRONG_PIN = 423;

    /** A prefetch buffer opens after 16 quick acks. So the serial consumer lets a backlog grow, and fails less often than the others. */
    private static final int SERIAL_BACKLOG = 40;

    /** For each message in the second half of that backlog, so that faults meet an open buffer. A pause of 50 ms would close it. */
    private static final long SERIAL_WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int SERIAL_FAILURE_DIVISOR = 3;

    private final ConsumerPlan plan;
    private final Connection connection;
    private final JetStreamOptions options;
    private final Recorder recorder;
    private final Random random;
    private final AtomicBoolean stopped;

    private boolean isAwaitingBacklog = true;

    /** Empty unless this client believes that it is pinned. */
    private String pinId = "";

    DurableReader(
            ConsumerPlan plan,
            Connection connection,
            JetStreamOptions options,
            Recorder recorder,
            long seed,
            AtomicBoolean stopped) {
        this.plan = plan;
        this.connection = connection;
        this.options = options;
        this.recorder = recorder;
        this.random = new Random(seed);
        this.stopped = stopped;
    }

    /** Creates the consumer unless it exists, and receives until the process exits. */
    void start(Executor threads) throws IOException, JetStreamApiException {
        StreamContext stream = connection.getStreamContext(plan.stream(), options);
        ConsumerContext consumer = plan.equals(ConsumerPlan.SHARED)
                ? stream.getConsumerContext(plan.name())
                : stream.createOrUpdateConsumer(configuration());
        if (hasPin()) {
            threads.execute(this::pullWithPinForever);
        } else if (plan.isPull()) {
            threads.execute(() -> pullForever(consumer));
        } else {
            connection
                    .createDispatcher(message -> {
                        if (message.isJetStream()) {
                            onMessage(message, Event.NONE);
                        }
                    })
                    .subscribe(plan.toConfiguration().getDeliverSubject());
        }
    }

    private boolean hasPin() {
        return plan.equals(ConsumerPlan.PINNED);
    }

    private ConsumerConfiguration configuration() {
        if (plan.equals(ConsumerPlan.KEYED)) {
            return ConsumerConfiguration.builder(plan.toConfiguration())
                    .metadata(Map.of(ORDER_KEY, "2"))
                    .build();
        } else if (hasPin()) {
            return ConsumerConfiguration.builder(plan.toConfiguration())
                    .priorityGroups(GROUP)
                    .priorityPolicy(PriorityPolicy.PinnedClient)
                    .priorityTimeout(PIN_TIMEOUT)
                    .build();
        }
        return plan.isPrioritized()
                ? ConsumerConfiguration.builder(plan.toConfiguration())
                        .priorityGroups(GROUP)
                        .priorityPolicy(PriorityPolicy.Prioritized)
                        .build()
                : plan.toConfiguration();
    }

    private FetchConsumeOptions nextPull() {
        FetchConsumeOptions.Builder pull =
                FetchConsumeOptions.builder().maxMessages(PULL_MESSAGES).expiresIn(PULL_EXPIRY.toMillis());
        return plan.isPrioritized()
                ? pull.group(GROUP).priority(random.nextInt(PRIORITIES)).build()
                : pull.build();
    }

    /** No resume follows, so the consumer gets its messages only if each leader ends the pause by itself. */
    private void pauseSometimes() {
        if (!stopped.get() && !plan.equals(ConsumerPlan.SHARED) && random.nextInt(MESSAGES_PER_PAUSE) == 0) {
            control("PAUSE", "{\"pause_until\":\"" + Instant.now().plus(PAUSE) + "\"}");
        }
    }

    private void resetOrUnpinSometimes() {
        switch (stopped.get() ? -1 : random.nextInt(MESSAGES_PER_RESET)) {
            case 0 -> control("RESET", "");
            case 1 -> control("UNPIN", "{\"group\":\"" + GROUP + "\"}");
            default -> {}
        }
    }

    /** No checker depends on whether or when this takes effect. */
    private void control(String verb, String body) {
        var unused =
                connection.requestWithTimeout(subjectOf(verb), body.getBytes(US_ASCII), options.getRequestTimeout());
    }

    private String subjectOf(String verb) {
        return options.getPrefix() + "CONSUMER." + verb + "." + plan.stream() + "." + plan.name();
    }

    /** Whether the server says that all messages are acknowledged. */
    boolean isDone() throws IOException, JetStreamApiException {
        ConsumerInfo info = connection.jetStreamManagement(options).getConsumerInfo(plan.stream(), plan.name());
        return info.getNumPending() == 0 && info.getNumAckPending() == 0;
    }

    /** Each pull has an inbox of its own, so its messages were sent after the pull began. */
    private void pullForever(ConsumerContext consumer) {
        while (!Thread.currentThread().isInterrupted()) {
            long beginNanos = System.nanoTime();
            long nextNanos = beginNanos + RETRY_NANOS; // an empty pull can end at once
            try (FetchConsumer pull = consumer.fetch(nextPull())) {
                for (Message message = pull.nextMessage(); message != null; message = pull.nextMessage()) {
                    onMessage(message, beginNanos);
                    nextNanos = beginNanos;
                }
            } catch (Exception e) {
                log.debug("a pull from {} has failed", plan.name(), e);
            }
            LockSupport.parkNanos(nextNanos - System.nanoTime());
        }
    }

    /** The library has no single pulls for a pinned client. */
    private void pullWithPinForever() {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                if (!tryPullWithPin()) {
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            } catch (IllegalStateException e) {
                log.debug("a pull from {} has failed", plan.name(), e);
                LockSupport.parkNanos(RETRY_NANOS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns whether the pull has got all its messages. */
    private boolean tryPullWithPin() throws InterruptedException {
        long beginNanos = System.nanoTime();
        String body = "{\"batch\":%d,\"expires\":%d,\"group\":\"%s\",\"id\":\"%s\"}"
                .formatted(PULL_MESSAGES, PULL_EXPIRY.toNanos(), GROUP, pinId);
        Subscription inbox = connection.subscribe(connection.createInbox());
        try {
            connection.publish(subjectOf("MSG.NEXT"), inbox.getSubject(), body.getBytes(US_ASCII));
            for (int i = 0; i < PULL_MESSAGES; i++) {
                Message message = inbox.nextMessage(PULL_EXPIRY.multipliedBy(2));
                if (message == null) {
                    return false;
                } else if (message.isStatusMessage()) {
                    pinId = message.getStatus().getCode() == WRONG_PIN ? "" : pinId;
                    return false;
                }
                pinId = message.hasHeaders()
                        ? Objects.toString(message.getHeaders().getFirst("Nats-Pin-Id"), "")
                        : "";
                onMessage(message, beginNanos);
                resetOrUnpinSometimes();
            }
            return true;
        } finally {
            inbox.unsubscribe();
        }
    }

    private void onMessage(Message message, long pullNanos) {
        long sequence = message.metaData().streamSequence();
        boolean isRedelivered = message.metaData().deliveredCount() > 1;
        String note = plan.equals(ConsumerPlan.KEYED)
                ? Long.toString(message.metaData().consumerSequence())
                : pinId;
        recorder.note(
                Action.STREAM_DELIVER,
                event -> Recorder.withStampOf(message.getData(), event.withNote(note))
                        .on(Streams.channelOf(plan.stream(), message.getSubject()), plan.name())
                        .stored(sequence, pullNanos, isRedelivered));
        pauseSometimes();
        boolean isSerial = plan.equals(ConsumerPlan.SERIAL);
        if (isSerial && !stopped.get() && !tryWorkOffBacklog(message.metaData().pendingCount())) {
            return;
        }
        int percentile = random.nextInt(100) * (isSerial ? SERIAL_FAILURE_DIVISOR : 1);
        if (isRedelivered || stopped.get() || percentile >= IGNORED_PERCENT + REJECTED_PERCENT) {
            acknowledge(message, sequence);
        } else if (percentile < REJECTED_PERCENT) {
            message.nak();
        }
    }

    /** Returns false if the message must be ignored. Its redelivery shows how far the backlog has grown. */
    private boolean tryWorkOffBacklog(long backlog) {
        isAwaitingBacklog = isAwaitingBacklog ? backlog < SERIAL_BACKLOG : backlog == 0;
        if (backlog < SERIAL_BACKLOG / 2) {
            LockSupport.parkNanos(SERIAL_WORK_NANOS);
        }
        return !isAwaitingBacklog;
    }

    private void acknowledge(Message message, long sequence) {
        UnaryOperator<Event> details =
                event -> event.on(Streams.channelOf(plan.stream(), message.getSubject()), plan.name())
                        .atSequence(sequence);
        if (random.nextBoolean()) {
            recorder.note(Action.STREAM_ACK, details);
            message.ack();
            return;
        }
        Recorder.Request request = recorder.invoke(Action.STREAM_ACK, details);
        var unused = connection
                .requestWithTimeout(message.getReplyTo(), "+ACK".getBytes(US_ASCII), options.getRequestTimeout())
                .thenAccept(answer -> {
                    if (!answer.isStatusMessage()) {
                        request.append(Phase.OK, UnaryOperator.identity());
                    }
                });
    }
}
