package io.stanchion.gateway.core.forwarding;

import io.stanchion.gateway.core.Subject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What links have announced for one pattern, or for all patterns that match one subject. Immutable; the lists are never written to. */
public final class LinkInterests {
    public static final LinkInterests NONE = new LinkInterests(List.of());

    private final List<LinkInterest> all;

    /** Built for the first message, because most states never see one. A race only builds it twice. */
    private @Nullable Index index;

    private record Index(List<LinkInterest> plain, Map<Subject, List<LinkInterest>> groups) {}

    private LinkInterests(List<LinkInterest> all) {
        this.all = all;
    }

    private static LinkInterests of(List<LinkInterest> all) {
        return all.isEmpty() ? NONE : new LinkInterests(all);
    }

    @SuppressWarnings("ReferenceEquality")
    public boolean isEmpty() {
        return this == NONE;
    }

    /** In the order of their announcements. */
    public List<LinkInterest> all() {
        return all;
    }

    /** The plain interest. Entries with the same next hop are adjacent. */
    public List<LinkInterest> plain() {
        return index().plain;
    }

    /** The members of queue groups, by the name of the group. */
    public Map<Subject, List<LinkInterest>> groups() {
        return index().groups;
    }

    /** The entry that {@link #with} would replace; null if there is none. */
    public @Nullable LinkInterest find(LinkInterest changed) {
        for (LinkInterest known : all) {
            if (known.differsOnlyInWeight(changed)) {
                return known;
            }
        }
        return null;
    }

    /** Adds, replaces or removes an entry. Returns this object if the weight has not changed. */
    public LinkInterests with(LinkInterest changed) {
        LinkInterest known = find(changed);
        if (changed.weight() == (known == null ? 0 : known.weight())) {
            return this;
        }
        List<LinkInterest> result = new ArrayList<>(all.size() + 1);
        result.addAll(all);
        result.remove(known);
        if (changed.weight() > 0) {
            result.add(changed);
        }
        return of(result);
    }

    /** Returns this object if no entry has that next hop. */
    public LinkInterests without(NextHop next) {
        if (isEmpty()) {
            return this;
        }
        List<LinkInterest> others =
                all.stream().filter(each -> !each.next().equals(next)).toList();
        return others.size() == all.size() ? this : of(others);
    }

    /** Merges with the entries of another pattern. */
    public LinkInterests and(LinkInterests other) {
        if (isEmpty() || other.isEmpty()) {
            return isEmpty() ? other : this;
        }
        List<LinkInterest> both = new ArrayList<>(all.size() + other.all.size());
        both.addAll(all);
        both.addAll(other.all);
        return of(both);
    }

    private Index index() {
        Index known = index;
        if (known == null) {
            known = all.size() == 1 && all.get(0).queueGroup() == null ? new Index(all, Map.of()) : newIndex();
            index = known;
        }
        return known;
    }

    private Index newIndex() {
        Map<NextHop, List<LinkInterest>> byHop = new LinkedHashMap<>();
        Map<Subject, List<LinkInterest>> groups = new LinkedHashMap<>();
        for (LinkInterest each : all) {
            Subject name = each.queueGroup();
            if (name == null) {
                byHop.computeIfAbsent(each.next(), next -> new ArrayList<>(1)).add(each);
            } else {
                groups.computeIfAbsent(name, added -> new ArrayList<>(1)).add(each);
            }
        }
        List<LinkInterest> plain = new ArrayList<>();
        byHop.values().forEach(plain::addAll);
        return new Index(plain, groups);
    }
}
