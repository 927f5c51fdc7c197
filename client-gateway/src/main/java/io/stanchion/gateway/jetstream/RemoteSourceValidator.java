package io.stanchion.gateway.jetstream;

import static io.stanchion.gateway.jetstream.ApiException.refuseIf;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.GoQuote;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.SourceNames;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates {@code external} and {@code consumer} of a mirror or a source. The leader sends requests to the subjects that they name. */
final class RemoteSourceValidator {
    /** The subjects must fit into a control line of other servers, and each token takes memory in the routers. */
    private static final int SUBJECT_BYTES_MAX = 256;

    private static final int SUBJECT_TOKENS_MAX = 16;

    /** Requests under these prefixes would reach the API of this account. An import may use any other prefix under {@code $JS.API}. */
    private static final Pattern OWN_API =
            Pattern.compile("\\$JS\\.API(\\.(STREAM|CONSUMER|DIRECT)(\\..*)?)?", Pattern.DOTALL);

    private RemoteSourceValidator() {}

    static void check(StreamConfig config) throws ApiException {
        Set<String> consumers = new HashSet<>();
        for (StreamSource source : StreamSources.of(config)) {
            if (source.hasExternal()) {
                checkExternal(
                        source.getExternal().getApi(), source.getExternal().getDeliver());
            }
            if (source.hasConsumer()) {
                refuseIf(
                        !hasValidConsumer(source),
                        config.hasMirror()
                                ? JetStreamError.MIRROR_CONSUMER_INVALID
                                : JetStreamError.SOURCE_CONSUMER_INVALID);
                refuseIf(!consumers.add(SourceNames.ofOrigin(source)), JetStreamError.DUPLICATE_SOURCE_CONSUMER);
            }
        }
    }

    private static void checkExternal(String api, String deliver) throws ApiException {
        refuseIf(
                isTooLong(api) || isTooLong(deliver),
                JetStreamError.INVALID_CONFIG,
                "stream external prefix is too long, maximum allowed is " + SUBJECT_BYTES_MAX + " bytes and "
                        + SUBJECT_TOKENS_MAX + " tokens");
        refuseIf(
                !deliver.isEmpty() && !isLiteral(deliver),
                JetStreamError.EXTERNAL_DELIVER_INVALID,
                GoQuote.quote(deliver));
        String prefix = "stream external api prefix " + GoQuote.quote(api);
        refuseIf(!isLiteral(api), JetStreamError.INVALID_CONFIG, prefix + " must be a valid subject without wildcards");
        refuseIf(OWN_API.matcher(api).matches(), JetStreamError.EXTERNAL_API_OVERLAPS, GoQuote.quote(api));
        refuseIf(
                SubjectAuthorizer.isInternal(Subject.of(api + ".")),
                JetStreamError.INVALID_CONFIG,
                prefix
                        + " is reserved for inboxes, NATS Streaming or other servers; import the API under another prefix");
    }

    private static boolean hasValidConsumer(StreamSource source) {
        String name = source.getConsumer().getName();
        String subject = source.getConsumer().getDeliverSubject();
        return JetStreamFieldRules.isName(name)
                && JetStreamFieldRules.bytes(name) <= JetStreamFieldRules.NAME_BYTES_MAX
                && isLiteral(subject)
                && !isTooLong(subject)
                && source.getOptStartSeq() == 0
                && !source.hasOptStartTimeNanos()
                && source.getFilterSubject().isEmpty();
    }

    private static boolean isTooLong(String subject) {
        return JetStreamFieldRules.bytes(subject) > SUBJECT_BYTES_MAX
                || Subject.of(subject).tokenCount() > SUBJECT_TOKENS_MAX;
    }

    private static boolean isLiteral(String subject) {
        return JetStreamFieldRules.isPattern(subject) && Subject.of(subject).isLiteral();
    }

    /** Whether the user could read the origin as a client. A domain must not be a way around a denial of the plain subject. */
    static boolean mayRead(Permissions user, StreamSource source) {
        String api = OriginApi.prefixOf(source);
        if (source.hasConsumer()) {
            String reset = "CONSUMER.RESET." + source.getName() + "."
                    + source.getConsumer().getName();
            return user.publish().permits(Subject.of(api + reset))
                    && !isDeniedInDomain(user, api, reset)
                    && user.subscribe().permits(Subject.of(source.getConsumer().getDeliverSubject()));
        }
        String create = "CONSUMER.CREATE." + source.getName();
        String deliver = source.getExternal().getDeliver();
        return SubjectAuthorizer.mayConsume(user, api, source.getName())
                && !isDeniedInDomain(user, api, create)
                && !isDeniedInDomain(user, api, create + ".>")
                && (deliver.isEmpty() || user.publish().permitsAllOf(Subject.of(deliver + ".*.*")));
    }

    private static boolean isDeniedInDomain(Permissions user, String api, String path) {
        return api.startsWith("$JS.") && user.publish().deniesAnyOf(Subject.of(ApiDispatcher.PREFIX + path), null);
    }
}
