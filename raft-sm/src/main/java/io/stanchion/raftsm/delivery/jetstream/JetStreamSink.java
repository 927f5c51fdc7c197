package io.stanchion.raftsm.delivery.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.limit.LimitCounters;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.DeleteConsumerProto;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The leader's side of {@link JetStreamConsumers}, which calls it on its owner's thread. Calls do not wait for the disk or the network, unless they say so. */
public interface JetStreamSink {
    Destination.Reach reach(long member, Destination destination);

    /**
     * Asks for one call of {@link JetStreamConsumers#onSubscribersChanged}, and replaces an earlier request of the member.
     *
     * @param known the result of {@link #reach} on which the member relies
     * @return false if the member must poll instead
     */
    boolean tryWatch(long member, Destination destination, Destination.Reach known);

    /** Sends a message. All that one member sends to one connection arrives in the order of the calls. */
    void send(long member, Destination destination, OutgoingMessage message);

    void send(long member, Destination destination, StatusMessage status);

    /** Asks for a call of {@link JetStreamConsumers#serve}, when the leader may deliver. */
    void schedule(long member);

    /** Asks for a call of {@link JetStreamConsumers#onTimer} at a time of the log's clock. An earlier time that is set stays in force. */
    void armTimer(long member, long nanos);

    LimitCounters limitCounters(String account);

    /** Drops the timer, the watch, the turn and the scans of a member that is gone. */
    void cancel(long member);

    /**
     * Runs a scan on another thread. The result arrives later on the owner's thread, unless the stream is gone.
     *
     * @param onStarted runs on the owner's thread, and says what to scan. The scan sees all changes of the stream that this thread has seen by then
     * @param onInterrupted runs on the owner's thread if the scan has to wait again. Another call of {@code onStarted} follows
     */
    void scan(long member, Supplier<ScanRequest> onStarted, Runnable onInterrupted, Consumer<ScanResult> onResult);

    /** Ends the {@link #scan} of a member. None of its callbacks runs afterwards. */
    void cancelScan(long member);

    /** Like {@link #scan}, and beside it. The result has the key of each of the messages that is still stored. */
    void scanKeys(long member, Supplier<KeyScan> onStarted, Consumer<Map<Long, String>> onResult);

    /** Runs a task later on the owner's thread, when the scans that this user has asked for until now have begun. */
    void afterScans(BudgetOwner user, Runnable task);

    /** Counts the time for passing a change of a stream to a member. Returns false if the thread would fall behind the log because of this account. */
    boolean tryFollow(String account, long estimatedNanos);

    /** Runs a task that matches messages with filters, if the account has time for it. Returns whether it has run. */
    boolean tryMatch(String account, long estimatedNanos, Runnable task);

    /** How far {@code first..last} can be read without the disk; {@code first - 1} if not at all. */
    long lastInMemory(long channelId, long first, long last);

    /** Loads the beginning of {@code first..last} into memory on another thread. The member has no turn until then, and one afterwards. */
    void load(long member, long channelId, long first, long last);

    /**
     * Reads {@code first..last} in order. Deleted messages may be left out.
     *
     * @return how far the read has come; less than {@code last} if the next message is offloaded, and needs a {@link #load}
     */
    long read(long channelId, long first, long last, RecordVisitor visitor);

    /** Reads a message from its dead letter, unless the letter is deleted. Returns false if the letter is offloaded, and needs a {@link #load}. */
    boolean tryRead(LetterReference letter, RecordVisitor visitor);

    /**
     * Returns false if the data of a large message must first come from object storage. Then the member waits, as after a {@link #load}. With
     * tiered storage, this call may wait for the disk.
     */
    boolean tryOpenData(long member, LargeMessageReference message);

    /**
     * The first of these messages that was passed to {@code send}, and still waits for its data; 0 if there is none. Only large messages do. The
     * wait ends with {@link JetStreamConsumers#restartAckWait}.
     */
    long firstUnsent(long member, SequenceSpan messages);

    /**
     * Checks that the stream has deleted all of {@code first..last}, which a read has left out. This rare call may wait for the disk.
     *
     * @throws RuntimeException if the store has lost one of them
     */
    void requireDeleted(long channelId, long first, long last);

    /** Returns a prefetch buffer with a window of one on the subscriber's node; null if that is not possible. */
    @Nullable
    BufferHandle tryOpenBuffer(JetStreamMemberState consumer, Destination destination);

    /** Proposes to delete an inactive consumer. */
    void propose(DeleteConsumerProto command);

    void publish(String account, Advisory advisory);

    /** The leader's end of a prefetch buffer. */
    interface BufferHandle {
        /** Identifies the buffer among those of all terms. Never 0. */
        long number();

        /** See {@link OutgoingMessage#routeThrough}. */
        List<String> route();

        /** Adds a message to the next release. Returns false if there is no room. */
        boolean tryAdd(OutgoingMessage message);

        /** Sends the added messages, and has those up to this one delivered. Returns false if the subscriber has moved, or the leader may not deliver. */
        boolean tryRelease(long sequence);

        /** If the node answers, {@link JetStreamConsumers#onBufferEnded} is called later. */
        void close();
    }

    /** Receives stored messages. */
    @FunctionalInterface
    interface RecordVisitor {
        /** @param large has the data instead of the record; null for an ordinary message */
        void onRecord(long sequence, long timestampNanos, ByteString record, @Nullable LargeMessageReference large);
    }
}
