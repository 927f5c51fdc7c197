package io.stanchion.raftsm.model;

import io.stanchion.proto.jetstream.SourcePosition;
import io.stanchion.proto.stream.CopyPosition;
import java.util.ArrayList;
import java.util.List;

/**
 * Carries the positions of sources through a backup or an import. A mirror needs none, because it continues after its own last sequence. Owned by
 * the apply thread.
 */
public final class SourcePositions {
    private SourcePositions() {}

    public static List<SourcePosition> of(Stream stream) {
        List<SourcePosition> positions = new ArrayList<>();
        for (CopySource origin : sourcesOf(stream)) {
            positions.add(SourcePosition.newBuilder()
                    .setIndex(positions.size())
                    .setSequence(origin.position.getLast())
                    .setTimeNanos(origin.position.getActiveNanos())
                    .build());
        }
        return positions;
    }

    private static List<CopySource> sourcesOf(Stream stream) {
        return stream.config().hasMirror() ? List.of() : stream.origins().all();
    }

    static void set(Stream stream, SourcePosition position) {
        List<CopySource> sources = sourcesOf(stream);
        if (position.getIndex() < sources.size()) {
            CopyPosition loaded = CopyPosition.newBuilder()
                    .setLast(position.getSequence())
                    .setActiveNanos(position.getTimeNanos())
                    .build();
            stream.origins().move(sources.get(position.getIndex()), loaded);
        }
    }

    static void advance(Stream stream, SourcePosition position) {
        List<CopySource> sources = sourcesOf(stream);
        if (position.getIndex() < sources.size()
                && position.getSequence()
                        > sources.get(position.getIndex()).position.getLast()) {
            set(stream, position);
        }
    }

    /** Lets a loaded stream continue in its origins, and other streams continue in it. So the streams can be loaded in any order. */
    static void bind(Streams streams, Stream loaded) {
        for (CopySource origin : sourcesOf(loaded)) {
            Stream from = loaded.origins().streamOf(origin);
            if (from != null) {
                bind(origin, from);
            }
        }
        streams.copies().readersOf(loaded).forEach(reader -> bind(reader, loaded));
    }

    /**
     * The origin may have used a copied sequence again. Suppose that its backup ends at 100, and the later backup of the copy has reached 120. The
     * new messages 101 to 120 must not be skipped, and their timestamps show that they were not copied. If both streams are loaded, their
     * timestamps may come from different clocks, so the loaded messages are not judged by time.
     */
    private static void bind(CopySource origin, Stream from) {
        CopyPosition position = origin.position;
        if (position.getLast() == 0) {
            return;
        }
        long copiedMax = from.content().firstSince(position.getActiveNanos() + 1) - 1;
        if (position.getOriginId() == 0) {
            copiedMax = Math.max(copiedMax, from.load().getLoadedUntil());
        }
        CopyPosition bound = CopyPosition.newBuilder()
                .setOriginId(from.channel().id())
                .setLast(Math.min(position.getLast(), copiedMax))
                .setActiveNanos(position.getActiveNanos())
                .build();
        origin.target.origins().move(origin, bound);
    }
}
