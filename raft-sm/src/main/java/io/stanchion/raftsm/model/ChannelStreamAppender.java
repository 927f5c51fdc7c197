package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.stream.PublishConditions.Rollup;
import java.util.ArrayList;
import java.util.List;

/** Decides about a run of JetStream for a channel of NATS Streaming. The messages that pass become one run of that channel. */
final class ChannelStreamAppender extends StreamAppender {
    private final StreamContent content;
    private final List<ByteString> accepted = new ArrayList<>();

    /** @param editor only provides the {@link ChannelContent}, in which this class counts the accepted messages */
    ChannelStreamAppender(
            Stream stream,
            StreamContentEditor editor,
            StorageQuota.Room room,
            ByteString records,
            EffectCollector out) {
        super(stream, editor, room, records, out);
        content = editor.content();
    }

    @Override
    long lastOfSubject(String pattern) {
        return content.lastOf(SubjectFilter.of(pattern), WorkBudget.unlimited());
    }

    @Override
    void store(Rollup rollup, boolean isNeeded) {
        accepted.add(presentRecord());
        content.last++;
        content.messages++;
    }

    /** The records with their lengths. */
    List<ByteString> accepted() {
        return accepted;
    }
}
