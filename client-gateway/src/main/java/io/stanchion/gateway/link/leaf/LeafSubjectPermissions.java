package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.SubjectRules.Entry;
import io.stanchion.gateway.core.router.LoopMarker;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How allow and deny lists apply to a leaf link. A client may not subscribe to a wildcard that is wider than its permissions. A link may
 * announce one, and gets the permitted messages.
 */
final class LeafSubjectPermissions {
    /** These stay inside a JetStream domain. A hub closes a link that announces one of them. */
    private static final List<Subject> JETSTREAM = Stream.of("$JS.API.>", "$KV.>", "$OBJ.>", "$JSC.>", "$NRG.>")
            .map(Subject::of)
            .toList();

    private static final Subject SOURCE_REPLIES = Subject.of("$JSC.R.");

    private LeafSubjectPermissions() {}

    /** Whether a mirror or a source gets the responses of its origin here. Only the system account keeps these inside the domain. */
    static boolean isReplyToSource(Subject subject) {
        return subject.startsWith(SOURCE_REPLIES);
    }

    /** Whether this subject, or each subject of this pattern, stays inside a JetStream domain. */
    static boolean isLocal(Subject subject) {
        return subject.length() > 0 && subject.byteAt(0) == '$' && anyCovers(JETSTREAM, subject);
    }

    /** Whether this interest belongs to the protocol, so that it crosses a link whatever the permissions are. */
    static boolean isProtocolInterest(Subject pattern) {
        return LoopMarker.isMarker(pattern) || RoutedReplyPrefix.isReserved(pattern);
    }

    static boolean anyCovers(List<Subject> patterns, Subject subject) {
        for (Subject pattern : patterns) {
            if (pattern.covers(subject)) {
                return true;
            }
        }
        return false;
    }

    static boolean anyOverlaps(List<Subject> patterns, Subject other) {
        return patterns.stream().anyMatch(pattern -> overlap(pattern, other));
    }

    private static boolean overlap(Subject one, Subject other) {
        if (one.isLiteral() || other.isLiteral()) {
            return one.covers(other) || other.covers(one);
        }
        return one.intersect(other) != null;
    }

    /** Whether the rules permit some subject of this interest. */
    static boolean permitsInterest(SubjectRules rules, Subject pattern, @Nullable Subject group) {
        List<Entry> allow = rules.allow();
        return (allow == null || allow.stream().anyMatch(entry -> overlap(entry.pattern(), pattern)))
                && !isDenied(rules, pattern, group);
    }

    /** Patterns that a client with these rules could subscribe to, and that together match the permitted subjects of this interest. */
    static List<Subject> permittedParts(SubjectRules rules, Subject pattern, @Nullable Subject group) {
        List<Entry> allow = rules.allow();
        if (allow == null || pattern.isLiteral() || rules.allows(pattern, group)) {
            return rules.allows(pattern, group) && !isDenied(rules, pattern, group) ? List.of(pattern) : List.of();
        }
        return allow.stream()
                .map(entry -> entry.pattern().intersect(pattern))
                .filter(part -> part != null && rules.allows(part, group) && !isDenied(rules, part, group))
                .distinct()
                .toList();
    }

    /** A message cannot be checked against an entry that names a queue group. So such an entry denies all interest that it overlaps. */
    private static boolean isDenied(SubjectRules rules, Subject pattern, @Nullable Subject group) {
        for (Entry entry : rules.deny()) {
            Subject denied = entry.group();
            if (denied == null
                    ? entry.pattern().covers(pattern)
                    : group != null && denied.covers(group) && overlap(entry.pattern(), pattern)) {
                return true;
            }
        }
        return false;
    }

    /** The same rules for any queue group, for messages whose interest {@link #permittedParts} has checked. */
    static SubjectRules withoutGroups(SubjectRules rules) {
        List<Entry> allow = rules.allow();
        return new SubjectRules(
                allow == null ? null : entries(allow.stream().map(Entry::pattern)),
                rules.deny().stream().filter(entry -> entry.group() == null).toList());
    }

    /** Rules without queue groups that permit at least these patterns as well. */
    static SubjectRules widened(SubjectRules rules, List<Subject> patterns) {
        SubjectRules plain = withoutGroups(rules);
        List<Entry> allow = plain.allow();
        return new SubjectRules(
                allow == null ? null : entries(Stream.concat(allow.stream().map(Entry::pattern), patterns.stream())),
                plain.deny().stream()
                        .filter(entry -> !anyOverlaps(patterns, entry.pattern()))
                        .toList());
    }

    /** Rules that deny these patterns as well. */
    static SubjectRules narrowed(SubjectRules rules, List<Subject> patterns) {
        return new SubjectRules(
                rules.allow(),
                Stream.concat(rules.deny().stream(), entries(patterns.stream()).stream())
                        .toList());
    }

    private static List<Entry> entries(Stream<Subject> patterns) {
        return patterns.distinct().map(pattern -> new Entry(pattern, null)).toList();
    }
}
