package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The subscribers of one pattern, or of all patterns that match one subject. Immutable; the arrays are never written to. */
final class SubscriberSet {
    /** The groups are sorted, because a pattern may have tens of thousands. */
    static final Comparator<Subject> GROUP_ORDER = (a, b) -> Arrays.compare(a.array(), b.array());

    static final Peer[] NO_PEERS = {};
    static final QueueGroupInterest[] NO_GROUPS = {};
    private static final RemoteInterest[] NO_REMOTE = {};

    /** One member of a group gets the message. The others cost time only if they refuse it, and far less than a delivery. */
    private static final int MEMBERS_PER_RECEIVER = 32;

    /** A page has up to 500 messages. With more subscribers, one page would congest an event loop before its publisher can be paused. */
    private static final int PAGE_SUBSCRIBERS_MAX = 64;

    static final SubscriberSet NONE =
            new SubscriberSet(LocalInterestList.EMPTY, NO_PEERS, NO_GROUPS, LinkInterests.NONE);

    private final LocalInterestList plain;
    private final Peer[] peers;
    private final QueueGroupInterest[] groups;
    private final RemoteInterest[] remote;
    private final LinkInterests links;

    /** The number of groups that have a service among their members. */
    private final int serviceGroups;

    /** The merged subscribers of several patterns. Routing does not need the users of other nodes. */
    SubscriberSet(LocalInterestList plain, Peer[] peers, QueueGroupInterest[] groups, LinkInterests links) {
        this(plain, peers, groups, countServices(groups), NO_REMOTE, links);
    }

    private static int countServices(QueueGroupInterest... groups) {
        int count = 0;
        for (QueueGroupInterest group : groups) {
            count += group.members().hasService() ? 1 : 0;
        }
        return count;
    }

    private SubscriberSet(
            LocalInterestList plain,
            Peer[] peers,
            QueueGroupInterest[] groups,
            int serviceGroups,
            RemoteInterest[] remote,
            LinkInterests links) {
        this.links = links;
        this.remote = remote;
        this.plain = plain;
        this.peers = peers;
        this.groups = groups;
        this.serviceGroups = serviceGroups;
    }

    /** Plain subscribers of this node. */
    LocalInterestList plain() {
        return plain;
    }

    /** Peers with plain subscribers, each once. */
    Peer[] peers() {
        return peers;
    }

    /** Queue groups in {@link #GROUP_ORDER}, each name once. */
    QueueGroupInterest[] groups() {
        return groups;
    }

    /** What other nodes have announced for this one pattern, sorted by queue group; {@link #peers} and {@link #groups} are its sums. Empty after a merge. */
    RemoteInterest[] remote() {
        return remote;
    }

    /** What the links of this node and of other nodes have announced. It is not part of {@link #peers} and {@link #groups}. */
    LinkInterests links() {
        return links;
    }

    /** Whether a service of this node is among the subscribers. */
    boolean hasService() {
        return plain.hasService() || serviceGroups > 0;
    }

    /** See {@link Router#tryDeliverFromPeer}. */
    boolean takesPlainPages() {
        return links.isEmpty()
                && plain.size() <= PAGE_SUBSCRIBERS_MAX
                && !plain.anyMatch(
                        0,
                        plain.size(),
                        SubscriptionScope.CLUSTER,
                        (local, scope) ->
                                local.scope() == scope && !local.subscriber().takesPlainPages());
    }

    boolean isEmpty() {
        return !hasClients() && links.isEmpty();
    }

    /** Whether a client or service of any node is among the subscribers. */
    boolean hasClients() {
        return plain.size() > 0 || peers.length > 0 || groups.length > 0;
    }

    /** Whether this is one of the {@link #peers}. */
    boolean hasClientsAt(NextHop next) {
        for (Peer peer : peers) {
            if (peer.equals(next)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a queue group has members on any node or behind any link. */
    boolean hasGroups() {
        return groups.length > 0 || links.hasGroups();
    }

    /**
     * The plain subscribers of one pattern, or the members of one of its queue groups.
     *
     * @param plainPeers the other nodes with plain subscribers; none for a queue group
     * @param group null unless a client of any node is a member
     */
    record Members(
            LocalInterestList local,
            List<Peer> plainPeers,
            @Nullable QueueGroupInterest group,
            LinkQueueWeights linked) {
        static final Members NONE = new Members(LocalInterestList.EMPTY, List.of(), null, LinkQueueWeights.NONE);

        /** The weight of the clients of other nodes. */
        int inMesh() {
            return group == null ? plainPeers.size() : group.peerMembers();
        }

        /** The part of {@link #inMesh} that is at these nodes. */
        long at(Set<String> nodeIds) {
            return group == null
                    ? plainPeers.stream()
                            .map(Peer::nodeId)
                            .filter(nodeIds::contains)
                            .count()
                    : group.withPeersAmong(nodeIds).peerMembers();
        }
    }

    /** @param name null for the plain subscribers */
    Members members(@Nullable Subject name) {
        return name == null
                ? new Members(plain, Arrays.asList(peers), null, LinkQueueWeights.of(links.plain()))
                : members(group(name), links.members(name));
    }

    /** The members of all queue groups, in linear time: a client or a link may be in thousands. */
    Map<Subject, Members> membersOfGroups() {
        if (!hasGroups()) {
            return Map.of();
        }
        Map<Subject, Members> all = new LinkedHashMap<>();
        links.forEachGroup((name, linked) -> all.put(name, members(null, linked)));
        for (QueueGroupInterest group : groups) {
            all.put(group.name(), members(group, links.members(group.name())));
        }
        return all;
    }

    private static Members members(@Nullable QueueGroupInterest group, List<LinkInterest> linked) {
        LocalInterestList local = group == null ? LocalInterestList.EMPTY : group.members();
        return new Members(local, List.of(), group, LinkQueueWeights.of(linked));
    }

    @Nullable
    QueueGroupInterest group(Subject name) {
        int index = indexOfGroup(name);
        return index < 0 ? null : groups[index];
    }

    /** The result is that of {@link Arrays#binarySearch}. */
    private int indexOfGroup(Subject name) {
        int index = lowerBound(groups, QueueGroupInterest::name, name);
        return index < groups.length && groups[index].name().equals(name) ? index : -index - 1;
    }

    /** The index of the first element whose group is not before this one. Elements without a group come first. */
    private static <T> int lowerBound(T[] sorted, Function<T, @Nullable Subject> groupOf, Subject name) {
        int low = 0;
        int high = sorted.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            Subject group = groupOf.apply(sorted[middle]);
            if (group == null || GROUP_ORDER.compare(group, name) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The cost of routing a message, in receivers. The count may stop above the limit. */
    int countReceivers(int limit) {
        int count = plain.size() + peers.length + links.count(limit);
        for (int i = 0; i < groups.length && count <= limit; i++) {
            count += 1 + groups[i].members().size() / MEMBERS_PER_RECEIVER;
        }
        return count;
    }

    /** The entry that {@link #withRemote} would replace; null if there is none. */
    @Nullable
    RemoteInterest find(RemoteInterest changed) {
        int index = indexOfRemote(changed);
        return index < 0 ? null : remote[index];
    }

    /** The result is that of {@link Arrays#binarySearch}. A new entry follows the others of its queue group. */
    private int indexOfRemote(RemoteInterest wanted) {
        int index = firstRemoteOf(wanted.queueGroup());
        for (; isInGroup(index, wanted.queueGroup()); index++) {
            if (remote[index].differsOnlyInCount(wanted)) {
                return index;
            }
        }
        return -index - 1;
    }

    private int firstRemoteOf(@Nullable Subject name) {
        return name == null ? 0 : lowerBound(remote, RemoteInterest::queueGroup, name);
    }

    private boolean isInGroup(int index, @Nullable Subject name) {
        return index < remote.length && Objects.equals(remote[index].queueGroup(), name);
    }

    /** The subscriptions of all users of a peer in one queue group, or its plain ones. */
    private int countAt(Peer peer, @Nullable Subject name) {
        int count = 0;
        for (int i = firstRemoteOf(name); isInGroup(i, name); i++) {
            count += remote[i].peer().equals(peer) ? remote[i].count() : 0;
        }
        return count;
    }

    SubscriberSet withLocal(LocalInterest local) {
        Subject name = local.queueGroup();
        if (name == null) {
            return new SubscriberSet(plain.with(local), peers, groups, serviceGroups, remote, links);
        }
        QueueGroupInterest group = group(name);
        return withGroup(group == null ? QueueGroupInterest.of(name, local) : group.withMember(local));
    }

    SubscriberSet withoutLocal(LocalInterest local) {
        Subject name = local.queueGroup();
        if (name == null) {
            return orNone(new SubscriberSet(plain.without(local), peers, groups, serviceGroups, remote, links));
        }
        QueueGroupInterest group = group(name);
        return group == null ? this : withGroup(group.withoutMember(local));
    }

    SubscriberSet withRemote(RemoteInterest changed) {
        int index = indexOfRemote(changed);
        int added = changed.count() - (index < 0 ? 0 : remote[index].count());
        if (added == 0) {
            return this;
        }
        RemoteInterest[] all;
        if (index < 0) {
            all = CopyOnWriteArrays.withAt(remote, -index - 1, changed);
        } else if (changed.count() == 0) {
            all = CopyOnWriteArrays.withoutAt(remote, index);
        } else {
            changed.succeed(remote[index]);
            all = CopyOnWriteArrays.replacedAt(remote, index, changed);
        }
        return new SubscriberSet(plain, peers, groups, serviceGroups, all, links)
                .withPeer(changed.peer(), changed.queueGroup(), countAt(changed.peer(), changed.queueGroup()) + added);
    }

    SubscriberSet withLink(LinkInterest changed) {
        LinkInterests all = links.with(changed);
        return all.equals(links) ? this : orNone(new SubscriberSet(plain, peers, groups, serviceGroups, remote, all));
    }

    private SubscriberSet withPeer(Peer peer, @Nullable Subject name, int count) {
        if (name != null) {
            QueueGroupInterest group = group(name);
            return withGroup((group == null ? QueueGroupInterest.empty(name) : group).withPeer(peer, count));
        }
        boolean known = Arrays.asList(peers).contains(peer);
        if (known == count > 0) {
            return this;
        }
        Peer[] changed = known ? CopyOnWriteArrays.without(peers, peer) : CopyOnWriteArrays.with(peers, peer);
        return orNone(new SubscriberSet(plain, changed, groups, serviceGroups, remote, links));
    }

    SubscriberSet withoutPeer(Peer peer) {
        RemoteInterest[] others = Arrays.stream(remote)
                .filter(interest -> !interest.peer().equals(peer))
                .toArray(RemoteInterest[]::new);
        LinkInterests otherLinks = links.without(peer);
        if (others.length == remote.length && otherLinks.equals(links)) {
            return this;
        }
        QueueGroupInterest[] otherGroups = Arrays.stream(groups)
                .map(group -> group.withPeer(peer, 0))
                .filter(group -> !group.isEmpty())
                .toArray(QueueGroupInterest[]::new);
        return orNone(new SubscriberSet(
                plain, CopyOnWriteArrays.without(peers, peer), otherGroups, serviceGroups, others, otherLinks));
    }

    /** Replaces the group with that name; an empty group is removed. */
    private SubscriberSet withGroup(QueueGroupInterest changed) {
        int index = indexOfGroup(changed.name());
        if (index < 0 ? changed.isEmpty() : groups[index] == changed) {
            return this;
        }
        QueueGroupInterest[] others = index < 0 ? groups : CopyOnWriteArrays.withoutAt(groups, index);
        QueueGroupInterest[] all =
                changed.isEmpty() ? others : CopyOnWriteArrays.withAt(others, index < 0 ? -index - 1 : index, changed);
        int services = serviceGroups + countServices(changed) - (index < 0 ? 0 : countServices(groups[index]));
        return orNone(new SubscriberSet(plain, peers, all, services, remote, links));
    }

    private static SubscriberSet orNone(SubscriberSet interests) {
        return interests.isEmpty() ? NONE : interests;
    }
}
