package io.stanchion.gateway.link.route;

import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What may cross one route, in all accounts. nats-server filters only interest. A wildcard can draw a denied message nevertheless, so each
 * message is checked too.
 *
 * @param imports of this node
 * @param exports of this node
 * @param peerExports the peer discards other interest, and expects it again when its exports change
 */
record RoutePermissions(SubjectRules imports, SubjectRules exports, SubjectRules peerExports) {
    boolean announces(Subject pattern, @Nullable Subject queue) {
        return permitsInterest(imports, pattern, queue) && permitsInterest(peerExports, pattern, queue);
    }

    boolean acceptsInterest(Subject pattern, @Nullable Subject queue) {
        return permitsInterest(exports, pattern, queue);
    }

    boolean receives(Subject subject) {
        return passes(imports, subject);
    }

    boolean sends(Subject subject) {
        return passes(exports, subject);
    }

    /** The peer as a client of the streaming service. */
    Permissions ofPeer() {
        return new Permissions(imports, exports, 0, 0);
    }

    /** Interest in MQTT copies needs no entry in an allow list. Each copy is checked by the subject behind its prefix. */
    private static boolean permitsInterest(SubjectRules rules, Subject pattern, @Nullable Subject queue) {
        return MqttLinkSubjects.contains(pattern) ? !rules.denies(pattern, queue) : rules.permits(pattern, queue);
    }

    /** An entry for one queue group lets the message pass, because the interest of all other subscribers was filtered. */
    private static boolean passes(SubjectRules rules, Subject subject) {
        List<SubjectRules.Entry> allow = rules.allow();
        if (allow == null && rules.deny().isEmpty()) {
            return true;
        }
        Subject plain = RoutedReplyPrefix.strip(subject);
        Subject copied = MqttLinkSubjects.publishedIn(plain);
        return !rules.denies(plain, null)
                && (copied == null || !rules.denies(copied, null))
                && (allow == null || matchesAny(allow, plain) || (copied != null && matchesAny(allow, copied)));
    }

    private static boolean matchesAny(List<SubjectRules.Entry> entries, Subject subject) {
        for (SubjectRules.Entry entry : entries) {
            if (entry.pattern().matches(subject)) {
                return true;
            }
        }
        return false;
    }
}
