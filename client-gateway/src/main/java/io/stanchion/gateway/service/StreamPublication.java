package io.stanchion.gateway.service;

import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.StreamCommand;
import org.jspecify.annotations.Nullable;

/** A message for a JetStream stream, see {@link StreamRecordCursor}. Exactly one of the callbacks is called, on any thread; it must not block. */
public interface StreamPublication extends AppendableMessage {
    /** The command that stores the message, without an action. */
    StreamCommand command();

    /** What the headers of the message ask for; null if nothing. The log sets the index. */
    PublishConditions.@Nullable Builder conditions();

    /** The message is stored by a majority. */
    void onStored(long sequence);

    /** The stream has stored a message with the same ID before, under this sequence. */
    void onDuplicate(long sequence);

    /** The stream does not exist, or has refused the message. */
    void onError(ApiError error);
}
