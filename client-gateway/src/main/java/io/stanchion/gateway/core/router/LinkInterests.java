package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What links have announced for one pattern, or for all patterns that match one subject. Immutable; the lists are never written to. */
final class LinkInterests {
    static final LinkInterests NONE = new LinkInterests(List.of(), null);

    private final List<LinkInterest> plain;
    private final @Nullable QueueGroupTree groups;

    private LinkInterests(List<LinkInterest> plain, @Nullable QueueGroupTree groups) {
        this.plain = plain;
        this.groups = groups;
    }

    private static LinkInterests of(List<LinkInterest> plain, @Nullable QueueGroupTree groups) {
        return plain.isEmpty() && groups == null ? NONE : new LinkInterests(plain, groups);
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isEmpty() {
        return this == NONE;
    }

    /** The plain interest, oldest first, except that entries with the same next hop are adjacent. */
    List<LinkInterest> plain() {
        return plain;
    }

    boolean hasGroups() {
        return groups != null;
    }

    /** The number of entries. The count may stop above the limit. */
    int count(int limit) {
        return plain.size() + QueueGroupTree.countMembers(groups, limit);
    }

    /** @param queueGroup null for the plain interest */
    List<LinkInterest> members(@Nullable Subject queueGroup) {
        return queueGroup == null ? plain : QueueGroupTree.get(groups, queueGroup);
    }

    /** Calls the visitor with the name and the members of each queue group. */
    void forEachGroup(BiConsumer<Subject, List<LinkInterest>> visitor) {
        QueueGroupTree.forEach(groups, visitor);
    }

    /** The members of all queue groups. */
    List<LinkInterest> groupMembers() {
        List<LinkInterest> all = new ArrayList<>();
        forEachGroup((name, members) -> all.addAll(members));
        return all;
    }

    /** The entry that {@link #with} would replace; null if there is none. */
    @Nullable
    LinkInterest find(LinkInterest changed) {
        for (LinkInterest known : members(changed.queueGroup())) {
            if (known.differsOnlyInWeight(changed)) {
                return known;
            }
        }
        return null;
    }

    /** Adds, replaces or removes an entry. Returns this object if the weight has not changed. */
    LinkInterests with(LinkInterest changed) {
        LinkInterest known = find(changed);
        if (changed.weight() == (known == null ? 0 : known.weight())) {
            return this;
        }
        Subject name = changed.queueGroup();
        List<LinkInterest> members = new ArrayList<>(members(name));
        members.remove(known);
        if (changed.weight() > 0) {
            members.add(endOfHop(members, changed.next()), changed);
        }
        return name == null
                ? of(List.copyOf(members), groups)
                : of(plain, QueueGroupTree.with(groups, name, List.copyOf(members)));
    }

    /** The index after the last entry with this next hop; the end of the list if there is none. */
    private static int endOfHop(List<LinkInterest> members, NextHop next) {
        for (int i = members.size(); i > 0; i--) {
            if (members.get(i - 1).next().equals(next)) {
                return i;
            }
        }
        return members.size();
    }

    /** Returns this object if no entry has that next hop. */
    LinkInterests without(NextHop next) {
        if (isEmpty()) {
            return this;
        }
        List<LinkInterest> all = entries().toList();
        List<LinkInterest> others =
                all.stream().filter(each -> !each.next().equals(next)).toList();
        return others.size() == all.size() ? this : indexed(others);
    }

    /** Merges the entries of several patterns, none of which is empty. */
    static LinkInterests merge(List<LinkInterests> patterns) {
        return switch (patterns.size()) {
            case 0 -> NONE;
            case 1 -> patterns.get(0);
            default -> indexed(patterns.stream().flatMap(LinkInterests::entries).toList());
        };
    }

    Stream<LinkInterest> entries() {
        return groups == null ? plain.stream() : Stream.concat(plain.stream(), groupMembers().stream());
    }

    private static LinkInterests indexed(List<LinkInterest> entries) {
        Map<NextHop, List<LinkInterest>> byHop = new LinkedHashMap<>();
        Map<Subject, List<LinkInterest>> byGroup = new HashMap<>();
        for (LinkInterest each : entries) {
            Subject name = each.queueGroup();
            if (name == null) {
                byHop.computeIfAbsent(each.next(), next -> new ArrayList<>(1)).add(each);
            } else {
                byGroup.computeIfAbsent(name, added -> new ArrayList<>(1)).add(each);
            }
        }
        List<LinkInterest> plain = new ArrayList<>();
        byHop.values().forEach(plain::addAll);
        QueueGroupTree groups = null;
        for (Map.Entry<Subject, List<LinkInterest>> group : byGroup.entrySet()) {
            groups = QueueGroupTree.with(groups, group.getKey(), group.getValue());
        }
        return of(plain, groups);
    }
}
