package io.stanchion.gateway.service;

import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import org.jspecify.annotations.Nullable;

/** A message for a JetStream stream, see {@link StreamRecordCursor}. Exactly one of the callbacks is called, on any thread; it must not block. */
public interface StreamPublication extends AppendableMessage {
    /**
     * Begins the {@link #publisher} of the messages that a backlog of republishing never pauses. A backlog shrinks only if the republished messages
     * are stored. And imported messages would fill the queue of the log for all accounts, because it does not pause their publishers in time.
     */
    String UNPAUSED_PREFIX = "$JS.unpaused.";

    /** The command of an atomic batch must fit into a log entry. The records of a larger batch are its {@link #largeData}. */
    int ATOMIC_COMMAND_BYTES_MAX = 4_000_000;

    /** The command that stores the message, without an action. */
    StreamCommand command();

    /** What the headers of the message ask for; null if nothing. The log sets the index. */
    PublishConditions.@Nullable Builder conditions();

    /**
     * The atomic batch that this message commits; null for other messages. The batch is stored in place of the record, and its command counts as
     * {@link #recordBytes}. The callbacks get the sequence of its first message, and the value of its last one.
     */
    @Nullable
    PublishProto atomicBatch();

    /** The message is stored by a majority. */
    void onStored(long sequence);

    /** As {@link #onStored}, in a stream of counters. */
    void onCounted(long sequence, String value);

    /** The stream has stored a message with the same ID before, under this sequence. */
    void onDuplicate(long sequence);

    /** The stream does not exist, or has refused the message. */
    void onError(ApiError error);
}
