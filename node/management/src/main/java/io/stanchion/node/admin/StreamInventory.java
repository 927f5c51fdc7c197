package io.stanchion.node.admin;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.admin.Progress;
import io.stanchion.proto.admin.StreamConsumerSummary;
import io.stanchion.proto.admin.StreamSummary;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamState;
import io.stanchion.raftsm.store.MessageReader;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Lists streams and their consumers for operators. Streams come from this node's replica. Only the leader knows the state of consumers, so
 * they are requested from it, as for a client. Thread-safe; the methods block.
 */
public final class StreamInventory {
    /** The consumers that one listing reads. */
    static final int CONSUMERS_MAX = 10_000;

    /** How long a list may read the index and old messages to learn their age. */
    private static final long READ_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final JetStreamView view;
    private final MessageReader messages;
    private final TimestampCache storedTimes;
    private final LongSupplier logNanos;

    /** @param logNanos the log's clock, Unix nanoseconds */
    public StreamInventory(JetStreamView view, MessageReader messages, LongSupplier logNanos) {
        this.view = view;
        this.messages = messages;
        this.storedTimes = new TimestampCache(messages);
        this.logNanos = logNanos;
    }

    public JetStreamView view() {
        return view;
    }

    /** Whether the cluster serves JetStream. Streams remain when it is turned off. */
    public boolean isServed() {
        return view.limits().settings().getEnabled();
    }

    /** All streams, by account and name. */
    public List<StoredStream> streams() {
        return view.streams().stream().sorted(StoredStream.BY_NAME).toList();
    }

    /** @param name with or without an account */
    public List<StoredStream> streams(String name) {
        int slash = name.lastIndexOf('/');
        if (slash >= 0) {
            StoredStream only = view.stream(name.substring(0, slash), name.substring(slash + 1));
            return only == null ? List.of() : List.of(only);
        }
        return streams().stream().filter(stream -> stream.isCalled(name)).toList();
    }

    /**
     * The consumers of these streams, by stream and name; the accounts share {@link #CONSUMERS_MAX}.
     *
     * @throws TimeoutException if there is no leader, or it is overloaded
     */
    public List<StreamConsumerSnapshot> consumers(List<StoredStream> streams)
            throws InterruptedException, TimeoutException {
        ConsumerLister.Listing listing =
                new ConsumerLister(view.leader(), ConsumerLister.Mode.EXACT).list(streams, CONSUMERS_MAX);
        if (!listing.isAnswered()) {
            throw new TimeoutException("no leader has answered");
        }
        return listing.consumers();
    }

    /** As {@link #consumers}, for periodic listings. It delays no delivery, and leaves out the accounts for which the leader does not answer. */
    ConsumerLister.Listing observe(List<StoredStream> streams) throws InterruptedException {
        return new ConsumerLister(view.leader(), ConsumerLister.Mode.PASSIVE).list(streams, CONSUMERS_MAX);
    }

    public StreamSummary summary(StoredStream stream) {
        StreamConfig config = stream.config();
        StreamState state = stream.state();
        StreamSummary.Builder summary = StreamSummary.newBuilder()
                .setAccount(stream.account())
                .setName(stream.name())
                .setStreamId(stream.id())
                .addAllSubjects(config.getSubjectsList())
                .setRetention(config.getRetention().name().toLowerCase(Locale.ROOT))
                .setMessages(state.getMessages())
                .setBytes(state.getBytes())
                .setFirstSequence(state.getMessages() == 0 ? 0 : state.getFirstSeq())
                .setLastSequence(state.getLastSeq())
                .setStoredSubjects(state.getNumSubjects())
                .setConsumers(state.getConsumerCount())
                .setMaxMsgs(Math.max(0, config.getMaxMsgs()))
                .setMaxBytes(Math.max(0, config.getMaxBytes()))
                .setMaxAgeMillis(TimeUnit.NANOSECONDS.toMillis(config.getMaxAgeNanos()))
                .setDiscardsNew(config.getDiscard() == StreamConfig.Discard.NEW);
        if (state.getLastTimeNanos() > 0) {
            summary.setLastMessageMillis(millisSince(state.getLastTimeNanos()));
        }
        return summary.build();
    }

    /** The age of the lag is unknown for the consumers that are reached after their account has used its part of a second. */
    public List<StreamConsumerSummary> summaries(List<StreamConsumerSnapshot> consumers) {
        return AccountShares.mapWithin(consumers, each -> each.stream().account(), READ_NANOS_MAX, this::summary);
    }

    /** As {@link #summaries}, with an explanation of each consumer. */
    public List<StreamConsumerSummary> explained(List<StreamConsumerSnapshot> consumers) {
        return AccountShares.mapWithin(consumers, each -> each.stream().account(), READ_NANOS_MAX, this::explained);
    }

    private StreamConsumerSummary explained(StreamConsumerSnapshot consumer, BooleanSupplier mayRead) {
        StreamConsumerSummary summary = summary(consumer, mayRead);
        BooleanSupplier matchesNothing = () -> firstMatch(consumer, 1, mayRead).equals(OptionalLong.of(0));
        String explanation = StreamConsumerDiagnosis.of(consumer, summary, matchesNothing);
        return summary.toBuilder().setExplanation(explanation).build();
    }

    private StreamConsumerSummary summary(StreamConsumerSnapshot consumer, BooleanSupplier mayRead) {
        ConsumerInfo info = consumer.info();
        long oldest = consumer.lag() == 0
                ? 0
                : firstMatch(consumer, consumer.lagFrom(), mayRead).orElse(0);
        StreamConsumerSummary.Builder summary = StreamConsumerSummary.newBuilder()
                .setAccount(consumer.stream().account())
                .setStream(consumer.stream().name())
                .setName(consumer.name())
                .setDurable(consumer.isDurable())
                .setPush(consumer.isPush())
                .addAllFilters(consumer.filters())
                .setLag(consumer.lag())
                .setLagMillis(lagMillis(consumer, oldest, mayRead))
                .setStreamId(consumer.stream().id())
                .setFirstUnacknowledged(oldest)
                .setWorstSequence(info.getActivity().getWorstSequence())
                .setWorstRedeliveries(info.getActivity().getWorstRedeliveries())
                .setDeletesAcknowledged(consumer.stream().config().getRetention() != StreamConfig.Retention.LIMITS)
                .setLastExhausted(info.getActivity().getLastExhausted())
                .setPausedMillis(TimeUnit.NANOSECONDS.toMillis(info.getPauseRemainingNanos()))
                .setAckPolicy(consumer.config()
                        .getAckPolicy()
                        .name()
                        .replace("ACK_", "")
                        .toLowerCase(Locale.ROOT))
                .setAckWaitMillis(
                        TimeUnit.NANOSECONDS.toMillis(consumer.config().getAckWaitNanos()))
                .setUnacknowledged(info.getNumAckPending())
                .setMaxAckPending(Math.max(0, consumer.config().getMaxAckPending()))
                .setOrderedByKey(consumer.config().getOrderKeyCount() > 0)
                .setBlockedMessages(info.getActivity().getBlockedMessages())
                .setLookAheadFull(info.getActivity().getLookAheadFull())
                .setRedelivered(info.getNumRedelivered())
                .setExhausted(info.getActivity().getExhausted())
                .setDeadLetters(info.getActivity().getDeadLetters().getMessages())
                .setLastSent(info.getDelivered().getStreamSeq())
                .setWaitingPulls(info.getNumWaiting());
        long sinceNanos = info.getActivity().getUnacknowledgedSinceNanos();
        if (info.getNumAckPending() > 0 && sinceNanos > 0) {
            summary.setUnacknowledgedMillis(millisSince(sinceNanos));
        }
        Progress progress = StreamConsumerDiagnosis.progressOf(consumer, logNanos.getAsLong());
        long fetchWaitMillis = progress == Progress.OFFLINE ? 0 : fetchWaitMillis(consumer, oldest, mayRead);
        return summary.setFetchWaitMillis(fetchWaitMillis)
                .setProgress(fetchWaitMillis > 0 ? Progress.STUCK : progress)
                .build();
    }

    /** The wait for a pending message, or for the next one. The index is read only if the stream has a wait at all. */
    private long fetchWaitMillis(StreamConsumerSnapshot consumer, long oldest, BooleanSupplier mayRead) {
        long id = consumer.stream().id();
        if (oldest == 0 || !mayRead.getAsBoolean() || messages.fetchWaitMillis(id, oldest, Long.MAX_VALUE) == 0) {
            return 0;
        }
        long delivered = consumer.info().getDelivered().getStreamSeq();
        long next = firstMatch(consumer, delivered + 1, mayRead).orElse(0);
        return messages.fetchWaitMillis(id, oldest, Math.max(delivered, next));
    }

    /** 0 if it is unknown. */
    private long lagMillis(StreamConsumerSnapshot consumer, long oldest, BooleanSupplier mayRead) {
        long nanos = oldest == 0 ? 0 : storedTimes.nanosOf(consumer.stream().id(), oldest, mayRead);
        return nanos == 0 ? 0 : Math.max(1, millisSince(nanos));
    }

    private OptionalLong firstMatch(StreamConsumerSnapshot consumer, long from, BooleanSupplier mayRead) {
        return mayRead.getAsBoolean()
                ? view.firstMatch(consumer.stream().id(), SubjectFilter.of(consumer.filters()), from)
                : OptionalLong.empty();
    }

    long millisSince(long nanos) {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(logNanos.getAsLong() - nanos));
    }
}
