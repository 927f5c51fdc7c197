package io.stanchion.raftsm.model;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.SourceInfo;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.stream.CopyPosition;
import org.jspecify.annotations.Nullable;

/** The mirror or one source of a stream, and how far it is copied. The stream that it names need not exist. Owned by the apply thread. */
final class CopySource {
    static final ApiError IS_CHANNEL = JetStreamError.NOT_SUPPORTED.with(
            "a channel of NATS Streaming as an origin (\"stanchion convert-channel\" makes it an ordinary stream)");

    final Stream target;
    final StreamSource source;
    final SubjectFilter filter;
    CopyPosition position;

    CopySource(Stream target, StreamSource source, CopyPosition position) {
        this.target = target;
        this.source = source;
        this.position = position;
        filter = SubjectFilter.of(StreamSources.filtersOf(source));
    }

    boolean isRemote() {
        return StreamSources.isRemote(source);
    }

    /** The last sequence that must not be copied again from the remote origin with this identity. */
    long lastOfRemote(String identity) {
        if (target.config().hasMirror()) {
            return Math.max(position.getLast(), target.content().last());
        }
        String known = position.getOriginIdentity();
        return known.isEmpty() || known.equals(identity) ? position.getLast() : 0;
    }

    /** False before the first step, and if the origin was deleted and created again since the last one. */
    boolean hasBegun(Stream from) {
        return position.getOriginId() == from.channel().id();
    }

    /** The first sequence that is not examined yet. A mirror cannot use a sequence twice, even for a new origin. */
    long next(Stream from) {
        long start = position.getOriginId() == 0 ? Math.max(1, source.getOptStartSeq()) : 1;
        long next = hasBegun(from) ? position.getLast() + 1 : start;
        return target.config().hasMirror() ? Math.max(next, target.content().last() + 1) : next;
    }

    /** The first sequence that was copied; 0 if none was. */
    long firstCopied(Stream from) {
        return hasBegun(from) ? position.getFirst() : 0;
    }

    /** @param from null if there is no such stream */
    SourceInfo info(@Nullable Stream from) {
        SourceInfo.Builder info = SourceInfo.newBuilder()
                .setSource(source)
                .setActiveTimeNanos(position.getActiveNanos())
                .setSeq(target.config().hasMirror() ? 0 : position.getLast());
        if (isRemote()) {
            return (position.hasError() ? info.setError(position.getError()) : info)
                    .setLag(position.getLag())
                    .build();
        } else if (from == null) {
            return info.setError(JetStreamError.STREAM_NOT_FOUND.toProto()).build();
        } else if (from instanceof ChannelBackedStream) {
            return info.setError(IS_CHANNEL).build();
        }
        StreamContent content = from.content();
        if (target.config().hasMirror() && target.content().last() > content.last()) {
            info.setError(
                    JetStreamError.MIRROR_FAILED.with(
                            "the origin was created again and is behind this mirror; create the mirror again to copy all its messages"));
        } else if (position.hasError()) {
            info.setError(position.getError());
        }
        return info.setLag(Math.max(0, Math.min(content.messages(), content.last() - next(from) + 1)))
                .build();
    }
}
