package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.ApiException.refuseIf;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.GoQuote;
import io.stanchion.proto.InternalStreams;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.Wildcards;
import io.stanchion.proto.jetstream.Republish;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.jetstream.SubjectTransform;
import java.util.Arrays;
import java.util.List;

/** Validates the mirror, the sources, the subject transform and {@code republish} of a stream, with the texts of nats-server. */
final class StreamSourceValidator {
    private static final int DESTINATION_CHARS_MAX = 4096;

    /** The same faults have other codes in a mirror than in a source. */
    private record Errors(
            JetStreamError name,
            JetStreamError bothFilters,
            JetStreamError filter,
            JetStreamError transform,
            JetStreamError overlap) {}

    private static final Errors OF_MIRROR = new Errors(
            JetStreamError.MIRROR_NAME_INVALID,
            JetStreamError.MIRROR_WITH_FILTER_AND_TRANSFORMS,
            JetStreamError.MIRROR_FILTER_INVALID,
            JetStreamError.MIRROR_TRANSFORM_INVALID,
            JetStreamError.MIRROR_FILTERS_OVERLAP);
    private static final Errors OF_SOURCE = new Errors(
            JetStreamError.SOURCE_NAME_INVALID,
            JetStreamError.SOURCE_WITH_FILTER_AND_TRANSFORMS,
            JetStreamError.SOURCE_FILTER_INVALID,
            JetStreamError.SOURCE_TRANSFORM_INVALID,
            JetStreamError.SOURCE_FILTERS_OVERLAP);

    private StreamSourceValidator() {}

    /** @param config with its default subjects */
    static void check(StreamConfig config, Permissions user) throws ApiException {
        if (config.hasMirror()) {
            refuseIf(config.getFirstSeq() > 0, JetStreamError.MIRROR_WITH_FIRST_SEQUENCE);
            refuseIf(config.getSubjectsCount() > 0, JetStreamError.MIRROR_WITH_SUBJECTS);
            refuseIf(config.getSourcesCount() > 0, JetStreamError.MIRROR_WITH_SOURCES);
        }
        List<StreamSource> sources = StreamSources.of(config);
        refuseIf(
                JetStreamFieldRules.areTooMany(sources.stream()
                        .flatMap(source -> StreamSources.filtersOf(source).stream())
                        .toList()),
                JetStreamError.INVALID_CONFIG,
                "stream has too many sources and filters, " + JetStreamFieldRules.SUBJECTS_LIMIT);
        RemoteSourceValidator.check(config);
        for (StreamSource source : sources) {
            checkSource(source, config.hasMirror() ? OF_MIRROR : OF_SOURCE);
            checkAccess(source, config, user);
        }
        refuseIf(
                sources.stream().map(StreamSources::identityOf).distinct().count() < sources.size(),
                JetStreamError.DUPLICATE_SOURCE);
        SubjectTransform transform = config.getSubjectTransform();
        checkTransform(
                transform.getSrc(),
                transform.getDest(),
                JetStreamError.TRANSFORM_SOURCE_INVALID,
                JetStreamError.TRANSFORM_INVALID);
        if (republishes(config)) {
            checkRepublish(config, user);
        }
    }

    private static void checkSource(StreamSource source, Errors errors) throws ApiException {
        refuseIf(
                !JetStreamFieldRules.isName(source.getName())
                        || JetStreamFieldRules.bytes(source.getName()) > JetStreamFieldRules.NAME_BYTES_MAX,
                errors.name);
        refuseIf(
                InternalStreams.contains(source.getName()),
                JetStreamError.INTERNAL_STREAM,
                source.getName() + "; it cannot be an origin, so give your stream the subjects of the topics instead");
        refuseIf(!source.getFilterSubject().isEmpty() && source.getSubjectTransformsCount() > 0, errors.bothFilters);
        for (SubjectTransform transform : StreamSources.transformsOf(source)) {
            checkTransform(transform.getSrc(), transform.getDest(), errors.filter, errors.transform);
        }
        // The filters of a source may overlap in part. The first match decides the transform.
        List<String> filters = StreamSources.filtersOf(source);
        refuseIf(
                errors.equals(OF_SOURCE)
                        ? JetStreamFieldRules.isAnyCovered(filters)
                        : !JetStreamFieldRules.findOverlap(filters).isEmpty(),
                errors.overlap);
    }

    static boolean mayReadOrigins(StreamConfig valid, Permissions user) {
        try {
            for (StreamSource source : StreamSources.of(valid)) {
                checkAccess(source, valid, user);
            }
            return true;
        } catch (ApiException refused) {
            return false;
        }
    }

    /** A deny list knows a message by its subject, so a user may not give a denied message another one. */
    private static void checkAccess(StreamSource source, StreamConfig config, Permissions user) throws ApiException {
        refuseIf(
                !RemoteSourceValidator.mayRead(user, source),
                JetStreamError.INVALID_CONFIG,
                "permissions violation for origin " + GoQuote.quote(source.getName())
                        + "; the user needs the permission to create any consumer on it, or to reset the named one, and to use the deliver subject");
        for (SubjectTransform transform : StreamSources.transformsOf(source)) {
            boolean isRenamed = !transform.getDest().isEmpty() || config.hasSubjectTransform() || config.hasRepublish();
            refuseIf(
                    isRenamed && user.subscribe().deniesAnyOf(Subject.of(transform.getSrc()), null),
                    JetStreamError.INVALID_CONFIG,
                    "permissions violation for filter " + GoQuote.quote(transform.getSrc())
                            + "; it includes subjects to which the user may not subscribe");
        }
    }

    private static StreamSubjectTransform checkTransform(
            String src, String dest, JetStreamError ofSource, JetStreamError ofDestination) throws ApiException {
        refuseIf(!src.isEmpty() && !JetStreamFieldRules.isPattern(src), ofSource, "invalid subject " + src);
        String invalid = "invalid mapping destination: ";
        refuseIf(
                dest.length() > DESTINATION_CHARS_MAX
                        || List.of(dest.split("\\.", -1)).contains("*"),
                ofDestination,
                invalid + "invalid subject");
        StreamSubjectTransform transform;
        try {
            transform = StreamSubjectTransform.of(src, dest);
        } catch (IllegalArgumentException e) {
            throw new ApiException(ofDestination, invalid + GoQuote.quote(dest) + " " + e.getMessage());
        }
        String target = transform.target().toString();
        refuseIf(
                Arrays.stream(dest.split("\\.", -1))
                        .anyMatch(token -> token.contains("{{") && !(token.startsWith("{{") && token.endsWith("}}"))),
                ofDestination,
                invalid + "a function must be a whole token");
        refuseIf(!JetStreamFieldRules.isPattern(target), ofDestination, invalid + "invalid subject");
        return transform;
    }

    /** Without a destination, a message keeps its subject. A stream with subjects would store it again, so it republishes nothing. */
    static boolean republishes(StreamConfig config) {
        return config.hasRepublish() && (!config.getRepublish().getDest().isEmpty() || config.getSubjectsCount() == 0);
    }

    private static void checkRepublish(StreamConfig config, Permissions user) throws ApiException {
        Republish republish = config.getRepublish();
        Subject target = checkTransform(
                        republish.getSrc(),
                        republish.getDest(),
                        JetStreamError.INVALID_CONFIG,
                        JetStreamError.INVALID_CONFIG)
                .target();
        String text = target.toString();
        // A function counts as a literal token here. If its results do form a loop, the limit of hops ends it.
        refuseIf(
                config.getSubjectsList().stream().anyMatch(subject -> Wildcards.overlap(subject, republish.getDest())),
                JetStreamError.INVALID_CONFIG,
                "stream configuration for republish destination forms a cycle");
        refuseIf(
                !SubjectAuthorizer.isDeliverable(target),
                JetStreamError.INVALID_CONFIG,
                "republish destination " + GoQuote.quote(text)
                        + " is reserved for requests, NATS Streaming or other servers; choose another subject");
        refuseIf(
                !user.publish().permitsAllOf(target),
                JetStreamError.INVALID_CONFIG,
                "permissions violation for republish destination " + GoQuote.quote(text)
                        + "; the user needs the permission to publish to it");
    }
}
