package io.stanchion.raftsm.model;

import io.stanchion.proto.StreamSources;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.stream.CopyProto;
import io.stanchion.raftsm.delivery.state.SequenceRanges;

/**
 * The next messages that the leader should copy to a stream. Immutable.
 *
 * @param config of the stream that gets them
 * @param defaultSubject see {@link Stream#defaultSubject}
 * @param ranges their sequences in the origin; may be empty
 * @param command for these ranges, still without sequences and times
 */
public record CopyStep(
        String account,
        StreamConfig config,
        StreamSource source,
        String defaultSubject,
        SequenceRanges ranges,
        CopyProto command) {
    /** The origins of a stream take turns. Of two steps, the one with the lower rank is next. */
    public int rank() {
        return Math.floorMod(
                command.getOriginIndex() - command.getVersion(),
                StreamSources.of(config).size());
    }
}
