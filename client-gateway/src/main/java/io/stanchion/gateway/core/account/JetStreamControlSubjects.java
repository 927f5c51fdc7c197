package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The subjects of JetStream's requests, acks and events. A user chooses the subject of a response or a delivery, but somebody else sends it, with
 * other rights. So an import or a mapping must not turn it into one of these.
 */
public final class JetStreamControlSubjects {
    private static final Subject PREFIX = Subject.of("$JS.");
    private static final Subject API = Subject.of("$JS.API.");
    private static final Subject DOMAIN_API = Subject.of("$JS.*.API.>");
    private static final Subject PULL = Subject.of("$JS.API.CONSUMER.MSG.NEXT.");
    private static final Subject DOMAIN_PULL = Subject.of("$JS.*.API.CONSUMER.MSG.NEXT.>");
    private static final List<Subject> OTHERS = Stream.of("$JS.ACK.", "$JS.FC.", "$JS.SNAPSHOT.", "$JS.EVENT.")
            .map(Subject::of)
            .toList();

    private JetStreamControlSubjects() {}

    public static boolean contains(Subject subject) {
        return subject.startsWith(PREFIX) && (isOther(subject) || isApi(subject));
    }

    /** With or without a domain. The acks of a stream named {@code API} are no requests. */
    public static boolean isApi(Subject subject) {
        return subject.startsWith(PREFIX)
                && !isOther(subject)
                && (subject.startsWith(API) || DOMAIN_API.matches(subject));
    }

    /** An ack can ask for further messages, too. */
    static boolean mayBePull(Subject subject) {
        return subject.startsWith(PREFIX)
                && (subject.startsWith(PULL)
                        || JetStreamDelivery.isAckSubject(subject)
                        || DOMAIN_PULL.matches(subject));
    }

    private static boolean isOther(Subject subject) {
        for (int i = 0; i < OTHERS.size(); i++) {
            if (subject.startsWith(OTHERS.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the server behind a link may itself have sent a message with this reply subject, as a response or a delivery. */
    public static boolean mayBeFromServer(@Nullable Subject reply) {
        return reply == null || RoutedReplyPrefix.strip(reply).startsWith(PREFIX);
    }
}
