package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Which streams copy from which. It follows from their configurations, and no message can pass a source twice. Owned by the apply thread. */
final class StreamSourceGraph {
    /** Of all mirrors and sources of one origin. Apply matches each new subject of the origin against them. */
    private static final int FILTERS_MAX = 1_024;

    /**
     * Of one message, in all streams together. Sources multiply: in a chain of 20 streams that each have the previous one as a source ten times, one
     * publish would cause more copies than a cluster can ever store.
     */
    private static final int COPIES_MAX = 100_000;

    private final Streams streams;
    private final Map<QualifiedName, List<CopySource>> byOrigin = new LinkedHashMap<>();

    StreamSourceGraph(Streams streams) {
        this.streams = streams;
    }

    private List<CopySource> readersOf(String account, String name) {
        return byOrigin.isEmpty() ? List.of() : byOrigin.getOrDefault(new QualifiedName(account, name), List.of());
    }

    List<CopySource> readersOf(Stream stream) {
        return readersOf(stream.account(), stream.config().getName());
    }

    private static List<CopySource> localOriginsOf(Stream target) {
        return target.origins().all().stream()
                .filter(origin -> !origin.isRemote())
                .toList();
    }

    void add(Stream target) {
        for (CopySource origin : localOriginsOf(target)) {
            byOrigin.computeIfAbsent(
                            new QualifiedName(target.account(), origin.source.getName()), name -> new ArrayList<>())
                    .add(origin);
        }
    }

    /** Leaves it to a sweep to remove the messages that the origins have kept only for this stream. */
    void remove(Stream target) {
        for (CopySource origin : localOriginsOf(target)) {
            byOrigin.computeIfPresent(new QualifiedName(target.account(), origin.source.getName()), (name, readers) -> {
                readers.remove(origin);
                return readers.isEmpty() ? null : readers;
            });
            Stream from = streams.get(target.account(), origin.source.getName());
            if (from != null && from.config().getRetention() != StreamConfig.Retention.LIMITS) {
                from.sweepLater(origin.next(from), from.content().last());
            }
        }
    }

    /** The filters of the streams that copy from this one. */
    int filterCount(Stream stream) {
        return readersOf(stream).stream()
                .mapToInt(reader -> reader.filter.patterns().size())
                .sum();
    }

    /** The IDs of the streams that copy from this one. */
    List<Long> targetsOf(Stream stream) {
        List<CopySource> readers = readersOf(stream);
        return readers.isEmpty()
                ? List.of()
                : readers.stream()
                        .map(reader -> reader.target.channel().id())
                        .distinct()
                        .toList();
    }

    /**
     * Which messages of a subject the retention policy keeps. A message stays until each copy has it. In a work queue, a copy also takes the
     * message from the consumers.
     */
    LongPredicate neededOf(Stream from, ByteString subject, LongPredicate byConsumers) {
        List<CopySource> readers = readersOf(from);
        if (readers.isEmpty()) {
            return byConsumers;
        }
        long firstUncopied = Long.MAX_VALUE;
        long firstTaken = Long.MAX_VALUE;
        for (CopySource reader : readers) {
            if (!reader.target.config().getSealed() && reader.filter.matches(subject)) {
                firstUncopied = Math.min(firstUncopied, reader.next(from));
                if (from.config().getRetention() == StreamConfig.Retention.WORKQUEUE && reader.firstCopied(from) != 0) {
                    firstTaken = Math.min(firstTaken, reader.firstCopied(from));
                }
            }
        }
        long uncopied = firstUncopied;
        long taken = firstTaken;
        return sequence -> sequence >= uncopied || (sequence < taken && byConsumers.test(sequence));
    }

    /** Returns why a stream cannot copy from these origins, or null if it can. */
    @Nullable
    ApiError check(String account, StreamConfig wanted) {
        Map<String, Integer> filters = new LinkedHashMap<>();
        StreamSources.inAccount(wanted)
                .forEach(source -> filters.merge(
                        source.getName(), StreamSources.filtersOf(source).size(), Integer::sum));
        for (Map.Entry<String, Integer> origin : filters.entrySet()) {
            Stream from = streams.get(account, origin.getKey());
            if (from instanceof ChannelBackedStream) {
                return CopySource.IS_CHANNEL;
            } else if (from != null
                    && wanted.getMaxMsgSize() > 0
                    && wanted.getMaxMsgSize() < from.config().getMaxMsgSize()) {
                return (wanted.hasMirror()
                                ? JetStreamError.MIRROR_MESSAGE_SIZE_TOO_SMALL
                                : JetStreamError.SOURCE_MESSAGE_SIZE_TOO_SMALL)
                        .toProto();
            }
            int ofOthers = readersOf(account, origin.getKey()).stream()
                    .filter(reader -> !reader.target.config().getName().equals(wanted.getName()))
                    .mapToInt(reader -> reader.filter.patterns().size())
                    .sum();
            if (ofOthers + origin.getValue() > FILTERS_MAX) {
                return JetStreamError.CONFIG_WORK_EXCEEDED.with("stream " + origin.getKey()
                        + " has too many mirrors and sources, maximum allowed is " + FILTERS_MAX + " filters in total");
            }
        }
        if (filters.containsKey(wanted.getName())) {
            return CopyPaths.CYCLE;
        }
        Stream present = streams.get(account, wanted.getName());
        boolean keepsSources = present != null
                && present.config().getSubjectTransform().equals(wanted.getSubjectTransform())
                && new LinkedHashSet<>(StreamSources.inAccount(present.config()))
                        .containsAll(StreamSources.inAccount(wanted));
        return filters.isEmpty() || keepsSources ? null : checkCopies(account, wanted);
    }

    /** Counts the paths that begin at each stream, whatever their filters are. A stream is counted after all that copy from it. */
    private @Nullable ApiError checkCopies(String account, StreamConfig wanted) {
        Map<String, StreamConfig> configs = new LinkedHashMap<>();
        streams.of(account).forEach(stream -> configs.put(stream.config().getName(), stream.config()));
        configs.put(wanted.getName(), wanted);
        Map<String, List<StreamSource>> sources = new LinkedHashMap<>();
        configs.forEach((name, config) -> sources.put(name, StreamSources.inAccount(config)));
        Map<String, Integer> uncountedReaders = new LinkedHashMap<>();
        sources.values()
                .forEach(own -> own.forEach(source -> uncountedReaders.merge(source.getName(), 1, Integer::sum)));
        ArrayDeque<String> counted = new ArrayDeque<>(sources.keySet());
        counted.removeIf(uncountedReaders::containsKey);
        Map<String, Integer> copies = new LinkedHashMap<>();
        while (!counted.isEmpty()) {
            String target = counted.remove();
            for (StreamSource source : sources.getOrDefault(target, List.of())) {
                String origin = source.getName();
                if (copies.merge(origin, 1 + copies.getOrDefault(target, 0), Integer::sum) > COPIES_MAX) {
                    return JetStreamError.CONFIG_WORK_EXCEEDED.with(
                            "a message of stream " + origin + " could be copied more than " + COPIES_MAX
                                    + " times; use fewer sources, with several subject transforms each");
                } else if (uncountedReaders.merge(origin, -1, Integer::sum) == 0) {
                    counted.add(origin);
                }
            }
        }
        // The remaining streams are in a cycle, or lead to one. There the filters decide.
        uncountedReaders.values().removeIf(readers -> readers == 0);
        return uncountedReaders.isEmpty() ? null : new CopyPaths(configs.values()).check(uncountedReaders.keySet());
    }
}
