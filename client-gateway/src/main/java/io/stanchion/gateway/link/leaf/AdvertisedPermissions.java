package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.router.LoopMarker;
import java.util.List;
import java.util.stream.Stream;

/**
 * The lists that a spoke gets in INFO, and by which it filters. They are wider than the permissions of its user. A spoke that exceeds even
 * these lists has ignored them, and loses its link.
 *
 * @param exports what the spoke may publish
 * @param imports what the spoke may subscribe to
 */
record AdvertisedPermissions(SubjectRules exports, SubjectRules imports) {
    /** Some versions of nats-server send subjects with these prefixes without a look at the lists. */
    private static final List<Subject> UNFILTERED = Stream.of(LoopMarker.PREFIX, "_GR_.", "$GR.", "_R_.", "$MQTT.")
            .map(Subject::of)
            .toList();

    boolean isViolatedByMessage(Subject subject) {
        return isFiltered(subject) && (!allows(exports, subject) || exports.denies(subject, null));
    }

    /** A nats-server also announces some wildcards that overlap no allowed subject. */
    boolean isViolatedByInterest(Subject pattern) {
        return isFiltered(pattern)
                && ((pattern.isLiteral() && !allows(imports, pattern)) || imports.denies(pattern, null));
    }

    /** Whether a pattern matches some subject that the spoke may not publish. */
    boolean exceedsExports(Subject pattern) {
        return !pattern.isLiteral() && (!exports.allows(pattern, null) || exports.deniesAnyOf(pattern, null));
    }

    private static boolean isFiltered(Subject subject) {
        for (Subject prefix : UNFILTERED) {
            if (subject.startsWith(prefix)) {
                return false;
            }
        }
        return !subject.hasEmptyToken();
    }

    /** As in nats-server, a wildcard in the subject of a message is an ordinary token. */
    private static boolean allows(SubjectRules rules, Subject subject) {
        List<SubjectRules.Entry> allow = rules.allow();
        return allow == null || allow.stream().anyMatch(entry -> entry.pattern().matches(subject));
    }
}
