package io.stanchion.node.admin;

import static io.stanchion.node.admin.HumanFormat.count;
import static io.stanchion.node.admin.HumanFormat.duration;

import io.stanchion.proto.GoQuote;
import io.stanchion.proto.Wildcards;
import io.stanchion.proto.admin.Progress;
import io.stanchion.proto.admin.StreamConsumerSummary;
import io.stanchion.proto.jetstream.ConsumerActivity;
import io.stanchion.proto.jetstream.ConsumerConfig.PriorityPolicy;
import io.stanchion.proto.jetstream.ConsumerConfig.ReplayPolicy;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.record.DeadLetterStatsRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Says in sentences why a consumer of JetStream gets no messages, and what an operator can do. The sentences never contain a deliver
 * subject, because everybody who reaches the monitoring port can read them.
 */
final class StreamConsumerDiagnosis {
    /** If a message was redelivered this often, the client probably cannot process it. */
    private static final int REDELIVERIES_MANY = 3;

    /** A client that has neither received nor acknowledged anything for this time is not merely between two messages. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Clients choose the number and the length of subjects. */
    private static final int SUBJECTS_CHARS_MAX = 200;

    private final StreamConsumerSnapshot consumer;
    private final ConsumerInfo info;
    private final StreamConsumerSummary summary;
    private final String title;
    private final List<String> sentences = new ArrayList<>();

    private StreamConsumerDiagnosis(StreamConsumerSnapshot consumer, StreamConsumerSummary summary) {
        this.consumer = consumer;
        this.info = consumer.info();
        this.summary = summary;
        this.title = "Consumer " + consumer.name() + " of stream "
                + consumer.stream().qualifiedName();
    }

    /** The explanation for a stream without consumers. */
    static String ofUnread(StoredStream stream) {
        boolean keepsNothing = stream.config().getRetention() == StreamConfig.Retention.INTEREST;
        return "Stream %s stores %s, and has no consumer."
                        .formatted(stream.qualifiedName(), count(stream.state().getMessages(), "message"))
                + (keepsNothing ? " Its retention is interest, so it keeps no message until a consumer exists." : "")
                + " Check that the client logs in to account " + stream.account()
                + ". A consumer that is not durable is deleted when no client uses it.";
    }

    static Progress progressOf(StreamConsumerSnapshot consumer, long nowNanos) {
        ConsumerInfo info = consumer.info();
        ConsumerActivity activity = info.getActivity();
        long activeNanos = Math.max(
                info.getDelivered().getLastActiveNanos(), info.getAckFloor().getLastActiveNanos());
        boolean isIdle = nowNanos - activeNanos >= IDLE_NANOS;
        if (activity.getPendingMemoryFull()) {
            return Progress.STUCK;
        } else if (consumer.isPush() ? !info.getPushBound() : info.getNumWaiting() == 0 && isIdle) {
            return Progress.OFFLINE;
        } else if (consumer.lag() == 0) {
            return Progress.CAUGHT_UP;
        }
        long sinceNanos = activity.getUnacknowledgedSinceNanos();
        boolean isAckOverdue = info.getNumAckPending() > 0 && sinceNanos > 0 && nowNanos - sinceNanos >= IDLE_NANOS;
        boolean fails = activity.getWorstRedeliveries() >= REDELIVERIES_MANY
                || !activity.getDeadLetterProblem().isEmpty();
        return isAckOverdue || fails || (activity.getAwaitsFlowControl() && isIdle) ? Progress.STUCK : Progress.BEHIND;
    }

    /** @param matchesNothing whether it is known that no stored message matches the filter */
    static String of(StreamConsumerSnapshot consumer, StreamConsumerSummary summary, BooleanSupplier matchesNothing) {
        StreamConsumerDiagnosis diagnosis = new StreamConsumerDiagnosis(consumer, summary);
        if (consumer.lag() == 0) {
            diagnosis.explainCaughtUp(matchesNothing);
        } else {
            diagnosis.explainLag();
        }
        if (summary.getFetchWaitMillis() > 0) {
            diagnosis.say(ConsumerDiagnosis.ofFetchWait(summary.getFetchWaitMillis()));
        } else {
            diagnosis.explainClients();
            diagnosis.explainPending();
            diagnosis.explainKeys();
        }
        diagnosis.explainExhausted();
        diagnosis.explainDeadLetters();
        diagnosis.explainChannel();
        return String.join(" ", diagnosis.sentences);
    }

    private void say(String sentence) {
        sentences.add(sentence);
    }

    private void explainLag() {
        String age = summary.getLagMillis() == 0
                ? ""
                : "; the oldest of them is " + duration(summary.getLagMillis()) + " old";
        say("%s is %s behind%s.".formatted(title, count(consumer.lag(), "message"), age));
    }

    private void explainCaughtUp(BooleanSupplier matchesNothing) {
        long last = consumer.stream().state().getLastSeq();
        if (!canMatch()) {
            say("%s can never get a message: its filter %s matches none of the stream's subjects, %s."
                    .formatted(
                            title,
                            subjects(consumer.filters()),
                            subjects(consumer.stream().config().getSubjectsList())));
        } else if (last == 0) {
            say(title + " waits for messages. Nothing was ever published to the stream.");
        } else if (info.getDelivered().getConsumerSeq() > 0) {
            say("%s has nothing to deliver. The last message of the stream is number %d.".formatted(title, last));
        } else if (consumer.config().getOptStartSeq() > last) {
            say("%s starts at message %d, and the stream has only reached number %d."
                    .formatted(title, consumer.config().getOptStartSeq(), last));
        } else if (consumer.stream().state().getMessages() == 0) {
            say(title + " waits for new messages. The stream stores none at present.");
        } else if (!consumer.filters().isEmpty() && matchesNothing.getAsBoolean()) {
            say("%s gets nothing, because no stored message matches its filter %s."
                    .formatted(title, subjects(consumer.filters())));
            say("\"nats stream subjects %s\" shows the subjects that are stored.".formatted(streamArgument()));
        } else {
            say(title + " waits for new messages. Its deliver policy has skipped those that are stored.");
        }
    }

    /** A stream that transforms or copies messages stores other subjects than it listens on. */
    private boolean canMatch() {
        StreamConfig stream = consumer.stream().config();
        if (consumer.filters().isEmpty()
                || stream.hasSubjectTransform()
                || stream.hasMirror()
                || stream.getSourcesCount() > 0) {
            return true;
        }
        return info.getDelivered().getConsumerSeq() > 0
                || consumer.filters().stream()
                        .anyMatch(filter -> stream.getSubjectsList().stream()
                                .anyMatch(subject -> Wildcards.overlap(filter, subject)));
    }

    private static String subjects(List<String> subjects) {
        String all = HumanFormat.list(subjects);
        return all.length() <= SUBJECTS_CHARS_MAX ? all : all.substring(0, SUBJECTS_CHARS_MAX) + "...";
    }

    private void explainClients() {
        if (info.getPauseRemainingNanos() > 0) {
            say("It is paused for another %s. \"nats consumer resume\" ends the pause."
                    .formatted(duration(TimeUnit.NANOSECONDS.toMillis(info.getPauseRemainingNanos()))));
        } else if (info.getActivity().getPendingMemoryFull()) {
            say(ConsumerDiagnosis.PENDING_MEMORY_FULL);
        } else if (summary.getProgress() == Progress.OFFLINE) {
            explainOffline();
        } else if (info.getActivity().getAwaitsFlowControl()) {
            say(
                    "Deliveries wait until the client answers a flow control request. It does so when it has processed the earlier"
                            + " messages, and needs the permission to publish to $JS.FC.>.");
        } else if (info.getNumPending() > 0 && !isWindowFull()) {
            explainPace();
        }
    }

    private void explainOffline() {
        String group = consumer.config().getDeliverGroup();
        if (!consumer.isPush()) {
            say(
                    "No client pulls from it. It delivers only when a client requests messages, with fetch, next or consume.");
        } else if (group.isEmpty()) {
            say("It is not bound: no client subscribes to its deliver subject, so it delivers nothing.");
        } else {
            say(
                    "It is not bound: no client subscribes to its deliver subject in queue group %s, so it delivers nothing."
                            .formatted(group));
        }
    }

    private void explainPace() {
        if (consumer.config().getRateLimitBps() > 0) {
            say("Its rate limit is %d bits per second."
                    .formatted(consumer.config().getRateLimitBps()));
        } else if (consumer.config().getReplayPolicy() == ReplayPolicy.REPLAY_ORIGINAL) {
            say("Its replay policy is original, so it delivers at the pace at which the messages were published.");
        } else if (!consumer.isPush() && info.getNumWaiting() == 0) {
            say(
                    "No pull waits at present, so the clients set the pace. If the lag grows, pull larger batches, or start more clients.");
        } else if (!info.getPinId().isEmpty()) {
            say("Only its pinned client gets messages. \"nats consumer unpin\" lets another client take over.");
        } else if (consumer.config().getPriorityPolicy() == PriorityPolicy.PRIORITY_OVERFLOW) {
            say(
                    "Its priority policy is overflow, so a pull waits until its min_pending or min_ack_pending is reached.");
        } else if (info.getActivity().getBlockedMessages() == 0) {
            say("It is delivering now. Ask again to see whether the number falls.");
        }
    }

    private boolean isWindowFull() {
        return summary.getMaxAckPending() > 0 && info.getNumAckPending() >= summary.getMaxAckPending();
    }

    private void explainPending() {
        if (info.getNumAckPending() == 0) {
            return;
        }
        say("%s delivered and not acknowledged, and the next ack has been outstanding for %s."
                .formatted(
                        count(info.getNumAckPending(), "message is", "messages are"),
                        duration(summary.getUnacknowledgedMillis())));
        if (isWindowFull()) {
            say("That is its max_ack_pending, so it delivers nothing new until a message is acknowledged.");
        }
        ConsumerActivity activity = info.getActivity();
        if (activity.getWorstRedeliveries() >= REDELIVERIES_MANY) {
            say("Message %d was redelivered %d times, so the client probably fails on it."
                    .formatted(activity.getWorstSequence(), activity.getWorstRedeliveries()));
            suggestPeek(activity.getWorstSequence());
        } else if (summary.getProgress() == Progress.STUCK
                && activity.getDeadLetterProblem().isEmpty()) {
            say(
                    "Check that the client acknowledges each message within the ack wait of %s, and may publish to $JS.ACK.>."
                            .formatted(duration(TimeUnit.NANOSECONDS.toMillis(
                                    consumer.config().getAckWaitNanos()))));
        }
    }

    private void explainKeys() {
        ConsumerActivity activity = info.getActivity();
        if (activity.getBlockedMessages() > 0) {
            say("It keeps the order of each key. Key %s has the longest queue: %s for the ack of message %d."
                    .formatted(
                            GoQuote.quote(activity.getBlockingKey()),
                            count(activity.getBlockedMessages(), "message waits", "messages wait"),
                            activity.getBlockingSequence()));
        }
        if (activity.getLookAheadFull()) {
            say("Its look-ahead is full with %s, so later messages of other keys wait too."
                    .formatted(count(activity.getLookAheadMessages() + info.getNumAckPending(), "message")));
            say(
                    "If a key is stuck, skip its first message, or set max_deliver. Below 7000 messages, a larger max_memory helps too.");
        }
    }

    private void explainExhausted() {
        ConsumerActivity activity = info.getActivity();
        if (activity.getExhausted() > 0) {
            say("%s reached max_deliver, which is %d, and will not be delivered again; the last is number %d."
                    .formatted(
                            count(activity.getExhausted(), "message has", "messages have"),
                            consumer.config().getMaxDeliver(),
                            activity.getLastExhausted()));
            suggestPeek(activity.getLastExhausted());
        }
    }

    private void explainDeadLetters() {
        String problem = info.getActivity().getDeadLetterProblem();
        if (!problem.isEmpty()) {
            say("Failed messages stay unacknowledged, because their dead letters cannot be stored on %s."
                    .formatted(problem));
        }
        DeadLetterStatsRecord stats = info.getActivity().getDeadLetters();
        if (stats.getMessages() > 0) {
            say("It has had %s; the last was message %d, and is number %d of stream %s."
                    .formatted(
                            count(stats.getMessages(), "dead letter"),
                            stats.getSequence(),
                            stats.getChannelSequence(),
                            stats.getChannel()));
            say("\"stanchion resend %s %s\" sends back those that were not sent back yet."
                    .formatted(
                            HumanFormat.argument(consumer.stream().qualifiedName()),
                            HumanFormat.argument(consumer.name())));
        }
    }

    private void explainChannel() {
        String channel = consumer.stream().config().getChannel();
        if (!channel.isEmpty()) {
            say(
                    "This stream is the channel %s, so clients of NATS Streaming may use the consumer too; \"stanchion durables\" shows them."
                            .formatted(channel));
        }
    }

    private void suggestPeek(long sequence) {
        say("Look at it with \"stanchion peek %s --from %d --count 1\"."
                .formatted(HumanFormat.argument(consumer.stream().qualifiedName()), sequence));
    }

    private String streamArgument() {
        return HumanFormat.argument(consumer.stream().name());
    }
}
