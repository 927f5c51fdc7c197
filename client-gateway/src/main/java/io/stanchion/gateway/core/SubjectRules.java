package io.stanchion.gateway.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The allow and deny lists for the subjects of a user. As in nats-server, deny takes precedence over allow.
 *
 * @param allow null allows every subject that is not denied
 */
public record SubjectRules(@Nullable List<Entry> allow, List<Entry> deny) {
    private static final List<Entry> EVERYTHING = List.of(new Entry(Subject.of(">"), null));
    public static final SubjectRules ALL = new SubjectRules(null, List.of());
    public static final SubjectRules NONE = new SubjectRules(List.of(), List.of());

    /** All lists with the single entry {@code >} become one object, so that {@link #areAll} need not compare subjects. */
    public SubjectRules {
        allow = EVERYTHING.equals(allow) ? EVERYTHING : allow;
    }

    /**
     * @param group null if the entry is for subscriptions of any queue group and of none
     */
    public record Entry(Subject pattern, @Nullable Subject group) {
        /**
         * Reads {@code "orders.*"}, or {@code "orders.* workers"} for one queue group.
         *
         * @throws IllegalArgumentException if the text has neither form
         */
        public static Entry parse(String text) {
            String[] words = text.strip().split("\\s+", -1);
            Entry entry = new Entry(Subject.of(words[0]), words.length == 1 ? null : Subject.of(words[1]));
            if (words.length > 2 || !entry.pattern.isPattern() || (entry.group != null && !entry.group.isPattern())) {
                throw new IllegalArgumentException("is not a subject");
            }
            return entry;
        }

        private boolean isFor(@Nullable Subject queueGroup) {
            return group == null || (queueGroup != null && group.covers(queueGroup));
        }

        @Override
        public String toString() {
            return group == null ? pattern.toString() : pattern + " " + group;
        }
    }

    @SuppressWarnings("ReferenceEquality") // see the constructor
    boolean areAll() {
        return (allow == null || allow == EVERYTHING) && deny.isEmpty();
    }

    /** Whether a client may publish to this subject, or subscribe to this pattern without a queue group. */
    public boolean permits(Subject subject) {
        return permits(subject, null);
    }

    /** Whether a client may subscribe to this pattern as a member of this queue group; {@code group} null for none. */
    public boolean permits(Subject subject, @Nullable Subject group) {
        return allows(subject, group) && !denies(subject, group);
    }

    /** If entries name queue groups for this subject, a member of a group needs one of these entries. */
    public boolean allows(Subject subject, @Nullable Subject group) {
        if (allow == null) {
            return true;
        }
        boolean isAllowed = false;
        boolean isGroupNamed = false;
        for (Entry entry : allow) {
            if (!entry.pattern.covers(subject)) {
                continue;
            }
            if (entry.group == null) {
                isAllowed = true;
            } else if (group != null) {
                isGroupNamed = true;
                if (entry.group.covers(group)) {
                    return true;
                }
            }
        }
        return isAllowed && !isGroupNamed;
    }

    /** Whether a deny entry matches. As in nats-server, wildcards in {@code subject} count as ordinary tokens; see {@link #deniesAnyOf}. */
    public boolean denies(Subject subject, @Nullable Subject group) {
        for (Entry entry : deny) {
            if (entry.isFor(group) && entry.pattern.matches(subject)) {
                return true;
            }
        }
        return false;
    }

    /** Whether every subject that matches this pattern is permitted. */
    public boolean permitsAllOf(Subject pattern) {
        return permits(pattern) && !deniesAnyOf(pattern, null);
    }

    /** Whether at least one subject that matches this pattern is denied. */
    public boolean deniesAnyOf(Subject pattern, @Nullable Subject group) {
        return deny.stream().anyMatch(entry -> entry.isFor(group) && entry.pattern.intersect(pattern) != null);
    }
}
