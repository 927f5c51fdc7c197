package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.CrossAccountSender;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps JetStream from being a way around the permissions of a user, or around the privacy of NATS Streaming. A stream reads the subjects that
 * its creator names, and a consumer or a reply writes to them.
 */
final class SubjectAuthorizer {
    private static final Subject INBOX_PREFIX = Subject.of("_INBOX.");
    static final Subject INBOXES = Subject.of("_INBOX.>");

    /** NATS Streaming, the answers of an auth callout, and the traffic between servers. No stream stores these subjects. */
    private static final List<Subject> RESERVED = prefixes("_STAN.", "$SYS._INBOX.", "_R_.", "_GR_.", "$NRG.", "$LDS.");

    /** Only streams serve these subjects, so their publishers need no permission to subscribe. */
    private static final List<Subject> BUCKETS = prefixes("$KV.", "$O.");

    /** Other servers would take a delivery on these subjects for a request, or for traffic between servers. */
    private static final List<Subject> NO_DELIVERIES =
            prefixes("$JS.", "$JSC.", "$SYS.", "_STAN.", "_R_.", "_GR_.", "$NRG.", "$LDS.");

    private SubjectAuthorizer() {}

    private static List<Subject> prefixes(String... texts) {
        return Stream.of(texts).map(Subject::of).toList();
    }

    private static boolean startsWithAny(Subject subject, List<Subject> prefixes) {
        for (int i = 0; i < prefixes.size(); i++) { // without C2, each iterator is allocated
            if (subject.startsWith(prefixes.get(i))) {
                return true;
            }
        }
        return false;
    }

    static boolean isInternal(Subject subject) {
        return isInbox(subject) || isReserved(subject);
    }

    static boolean isInbox(Subject subject) {
        return subject.startsWith(INBOX_PREFIX);
    }

    /** The inboxes that a stream with this subject stores; null if none. A subject such as {@code *.orders} matches inboxes only by accident. */
    static @Nullable Subject inboxesOf(String streamSubject) {
        Subject subject = Subject.of(streamSubject);
        boolean hasOnlyWildcards = streamSubject.chars().allMatch(c -> c == '*' || c == '>' || c == '.');
        return hasOnlyWildcards || isInbox(subject) ? subject.intersect(INBOXES) : null;
    }

    static boolean isReserved(Subject subject) {
        return startsWithAny(subject, RESERVED);
    }

    static boolean isDeliverable(Subject subject) {
        return !startsWithAny(subject, NO_DELIVERIES);
    }

    /** A client of another account may do whatever the exported API allows. */
    static Permissions permissionsOf(PublishingClient sender) {
        return sender.login().equals(Login.FOREIGN) ? Permissions.ALL : sender.permissions();
    }

    /** For the subjects that the headers of a message name. A client of another account is held to its import. */
    static boolean mayPublishToAll(PublishingClient sender, Subject pattern) {
        return sender instanceof CrossAccountSender importer
                ? importer.mayPublishToAll(pattern)
                : sender.permissions().publish().permitsAllOf(pattern);
    }

    /** Whether a user may make a stream store the messages that match this pattern. */
    static boolean mayCapture(Permissions user, Subject pattern) {
        boolean isOwnBucket = startsWithAny(pattern, BUCKETS) && user.publish().permits(pattern);
        Subject copied = MqttLinkSubjects.publishedIn(pattern);
        return (copied == null || !user.subscribe().deniesAnyOf(copied, null))
                && (isOwnBucket || user.subscribe().permits(pattern))
                && !user.subscribe().deniesAnyOf(pattern, null);
    }

    /** Whether a user may create a consumer with any filter on this stream. A mirror or a source reads no more than that. */
    static boolean mayConsume(Permissions user, String api, String stream) {
        String create = api + "CONSUMER.CREATE." + stream;
        SubjectRules publish = user.publish();
        return (publish.permits(Subject.of(create)) || publish.permits(Subject.of(create + ".*")))
                && !publish.denies(Subject.of(create), null)
                && !publish.deniesAnyOf(Subject.of(create + ".>"), null);
    }

    /**
     * The recipient of the messages that JetStream sends to a subject that this user has named. A link to a hub has deny lists, but no user of
     * its own. What it has sent to a denied subject only goes back over the links of the same remote.
     */
    static AuthorizedRecipient recipient(Login login, @Nullable LinkAsSender link, Permissions user, Subject subject) {
        if (user.areAll() || user.publish().permits(subject)) {
            return AuthorizedRecipient.ofJetStream(login, false);
        }
        Login receiver = link == null || login.isRestricted() ? login : link.subscriberLogin();
        return AuthorizedRecipient.ofJetStream(new Login(receiver.user(), true), true);
    }
}
