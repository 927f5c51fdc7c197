package io.stanchion.proto;

import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.jetstream.SubjectTransform;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** Reads a mirror and the sources of a stream in the same way. The streams that they name are the origins. */
public final class StreamSources {
    /** Leaves room for the messages of a mirror that becomes an ordinary stream. */
    public static final long REMOTE_SEQUENCE_MAX = 3L << 61;

    private static final long FORMER_WINDOW_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final String ALL = ">";

    private StreamSources() {}

    public static List<StreamSource> of(StreamConfig config) {
        return config.hasMirror() ? List.of(config.getMirror()) : config.getSourcesList();
    }

    /** At least one transform. Each has a source pattern; one without a destination only filters. */
    public static List<SubjectTransform> transformsOf(StreamSource source) {
        List<SubjectTransform> given = source.getSubjectTransformsCount() > 0
                ? source.getSubjectTransformsList()
                : List.of(SubjectTransform.newBuilder()
                        .setSrc(source.getFilterSubject())
                        .build());
        return given.stream()
                .map(each ->
                        each.getSrc().isEmpty() ? each.toBuilder().setSrc(ALL).build() : each)
                .toList();
    }

    /** The patterns of the subjects that are copied. */
    public static List<String> filtersOf(StreamSource source) {
        return transformsOf(source).stream().map(SubjectTransform::getSrc).toList();
    }

    /** Equal for two sources that differ only in where they start, or in their deliver subjects. */
    public static StreamSource identityOf(StreamSource source) {
        return StreamSource.newBuilder()
                .setName(source.getName())
                .setExternal(source.getExternal().toBuilder().clearDeliver())
                .setConsumer(source.getConsumer().toBuilder().clearDeliverSubject())
                .addAllSubjectTransforms(transformsOf(source))
                .build();
    }

    /** Whether the origin is read through a consumer and the API, as a client would, and not from the store. */
    public static boolean isRemote(StreamSource source) {
        return source.hasExternal() || source.hasConsumer();
    }

    /** The sources that name a stream of the same account and domain. */
    public static List<StreamSource> inAccount(StreamConfig config) {
        return of(config).stream().filter(source -> !source.hasExternal()).toList();
    }

    /** Whether a mirror or a source has created this consumer to read its origin. */
    public static boolean isForCopy(ConsumerConfig config) {
        return config.getDirect() || config.getSourcing();
    }

    /** In older versions of nats-server, a stream with sources got the default duplicate window too. */
    public static StreamConfig withFormerDefaults(StreamConfig config, JetStreamSettings settings) {
        if (config.getSourcesCount() == 0 || config.getDuplicateWindowNanos() != 0) {
            return config;
        }
        long window = LongStream.of(settings.getMaxDuplicateWindowNanos(), config.getMaxAgeNanos())
                .filter(limit -> limit > 0)
                .reduce(FORMER_WINDOW_NANOS, Math::min);
        return config.toBuilder().setDuplicateWindowNanos(window).build();
    }
}
