package io.stanchion.raftsm.delivery.state;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import java.util.function.Consumer;

/** Some messages of a stream, with their subjects. Never empty. Immutable. */
public sealed interface MessageSet permits RunMessages, MessageRange {
    /** A subject costs this much besides its own bytes. */
    int SUBJECT_BYTES = 16;

    long first();

    long last();

    /** How many of the messages in {@code from..to} match. */
    long count(SubjectFilter filter, long from, long to);

    /** The messages in {@code from..to} that match. */
    SequenceRanges ranges(SubjectFilter filter, long from, long to);

    /** What it costs to match these messages with one pattern, in compared bytes. */
    long matchingBytes();

    /** Passes on each subject of these messages once. */
    void forEachSubject(Consumer<ByteString> visitor);
}
