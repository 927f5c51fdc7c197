package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.proto.Login;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Delivers one message from any origin to the subscribers, nodes and links that the {@link ForwardingTable} allows. Each node and each link
 * gets one copy, with the names of the queue groups that it must serve. Owned by the publishing thread.
 */
final class MessageFanOut {
    /** Most messages have few next hops, and a search costs less than a map. With more, the searches would take quadratic time. */
    private static final int SEARCHES_MAX = 8;

    private final Message message;
    private final IngressOrigin origin;
    private final SubscriberSet interests;
    private final boolean hasMqttSubject;
    private final boolean isMqttCopy;

    private boolean reachesMesh;
    private boolean reachesLeavesOfPeers;
    private Message forSubscribers;
    private boolean reachesServices;
    private boolean reachesStreaming = true;
    private boolean reachesLinks;
    private Map<Long, HubTransit> transitHubs = Map.of();
    private Map<Long, Set<String>> borrowers = Map.of();

    /** The nodes that a message of a hub reaches, because its link is lent to them. */
    private Set<String> borrowersOfOrigin = Set.of();

    private long interestNanos = Router.ALL_INTEREST;
    private boolean isTaken;
    private @Nullable MessageTrace trace;

    /** The next hops that must serve queue groups, as a linked list. */
    private @Nullable Assignment assigned;

    private int assignments;

    // Null up to SEARCHES_MAX.
    private @Nullable Map<NextHop, Assignment> assignmentsByHop;

    /** The result of the latest {@link #draw}. */
    private @Nullable NextHop drawn;

    private static final class Assignment {
        final NextHop next;
        final @Nullable Assignment earlier;

        /** Immutable while it has one group, so that a link can queue it without a copy. Empty when the message has been sent. */
        List<Subject> groups;

        Assignment(NextHop next, Subject group, @Nullable Assignment earlier) {
            this.next = next;
            this.earlier = earlier;
            this.groups = List.of(group);
        }

        void add(Subject group) {
            if (groups.size() == 1) {
                groups = new ArrayList<>(groups);
            }
            groups.add(group);
        }

        List<Subject> take() {
            List<Subject> taken = groups;
            groups = List.of();
            return taken;
        }
    }

    MessageFanOut(Message message, IngressOrigin origin, SubscriberSet interests) {
        this.message = message;
        this.origin = origin;
        this.interests = interests;
        this.reachesMesh = ForwardingTable.allows(origin, IngressOrigin.MESH);
        this.forSubscribers = message;
        this.hasMqttSubject = MqttLinkSubjects.isReserved(message.subject());
        this.isMqttCopy =
                hasMqttSubject && (!origin.isClient() || MqttLinkSubjects.isCopy(message.subject(), message.sender()));
        this.reachesLinks = !hasMqttSubject || isMqttCopy;
    }

    /** Lets the services of this node see the message, too. */
    void includeServices() {
        reachesServices = true;
    }

    /** Lets a message of a hub reach the other nodes and their leaf nodes. */
    void includeMesh() {
        reachesMesh = true;
        reachesLeavesOfPeers = true;
    }

    /** See {@link ForwardingTable#allowsTransit}. */
    void includeTransit(Map<Long, HubTransit> hubs) {
        transitHubs = hubs;
    }

    /** See {@link ForwardingTable#allowsLoan}. */
    void includeLoans(Map<Long, Set<String>> byLink) {
        borrowers = byLink;
        if (origin.hop() == HopKind.HUB && !byLink.isEmpty()) { // a lookup allocates its key
            borrowersOfOrigin = byLink.getOrDefault(origin.link(), Set.of());
        }
    }

    /** Keeps the message from the streaming service, even if the other services see it. */
    void excludeStreaming() {
        reachesStreaming = false;
    }

    /** Keeps the message in this cluster. */
    void excludeLinks() {
        reachesLinks = false;
    }

    /** Keeps the message from the other nodes, too, which could pass it to their links. */
    void keepOnNode() {
        reachesLinks = false;
        reachesMesh = false;
        borrowersOfOrigin = Set.of();
    }

    /** Skips the plain subscribers that were not {@link LocalInterest#isKnownAt known} to the sender. */
    void excludeNewerThan(long nanos) {
        interestNanos = nanos;
    }

    /** @param changed null for an ordinary message */
    void traceWith(@Nullable MessageTrace changed) {
        trace = changed;
    }

    /** Gives the subscribers of this node another form of the message than the next hops. */
    void showSubscribers(Message changed) {
        forSubscribers = changed;
    }

    /**
     * Serves all plain subscribers, and one member of each queue group. Returns false if nobody has taken the message.
     *
     * @param queueGroups the groups that the previous hop has assigned to this node; null for all
     */
    boolean run(@Nullable List<Subject> queueGroups) {
        for (LocalInterest[] chunk : interests.plain().chunks()) {
            for (LocalInterest local : chunk) {
                isTaken |= local.isKnownAt(interestNanos) && offer(local);
            }
        }
        if (queueGroups == null) {
            serveAllGroups();
        } else if (!queueGroups.isEmpty()) {
            serveGroups(queueGroups);
        }
        forward();
        return isTaken;
    }

    private void serveAllGroups() {
        for (QueueGroupInterest group : interests.groups()) {
            serve(group);
        }
        if (interests.links().hasGroups()) {
            interests.links().forEachGroup((name, members) -> {
                if (interests.group(name) == null) {
                    serve(QueueGroupInterest.empty(name));
                }
            });
        }
    }

    /** A name that a link repeats counts once. */
    private void serveGroups(List<Subject> names) {
        for (Subject name : names.size() == 1 ? names : new LinkedHashSet<>(names)) {
            QueueGroupInterest group = interests.group(name);
            serve(group == null ? QueueGroupInterest.empty(name) : group);
        }
    }

    private void serve(QueueGroupInterest group) {
        List<LinkInterest> linked = interests.links().members(group.name());
        if (serveInOwnCluster(isLimitedToBorrowers() ? group.withPeersAmong(borrowersOfOrigin) : group, linked)) {
            isTaken = true;
            return;
        }
        draw(linked, LinkInterest.Rank.LEAF_LINK);
        NextHop next = drawn == null ? nearestCluster(linked) : drawn;
        if (next != null) {
            assign(next, group.name());
        }
    }

    private boolean isLimitedToBorrowers() {
        return !reachesMesh && !borrowersOfOrigin.isEmpty();
    }

    /** Each member has the same chance, whether it is on this node, on another node or behind a route. See {@link QueueGroupInterest}. */
    private boolean serveInOwnCluster(QueueGroupInterest group, List<LinkInterest> linked) {
        LocalInterestList members = group.members();
        long inMesh = reachesMesh || isLimitedToBorrowers() ? group.peerMembers() : 0;
        long remote = inMesh + draw(linked, LinkInterest.Rank.OWN_CLUSTER);
        NextHop route = drawn;
        if (members.size() + remote == 0) {
            return false;
        }
        long total = members.size() + remote;
        long position = total == 1 ? 0 : ThreadLocalRandom.current().nextLong(total);
        int start = (int) Math.min(position, members.size());
        if (offer(members, start, members.size())) {
            return true;
        }
        if (remote == 0) {
            return offer(members, 0, start);
        }
        long far = position >= members.size()
                ? position - members.size()
                : ThreadLocalRandom.current().nextLong(remote);
        assign(far < inMesh ? group.peerAt(members.size() + (int) far) : Objects.requireNonNull(route), group.name());
        return true;
    }

    /** Draws one of the reachable members of a rank, by weight, in one pass. Returns the sum of their weights. */
    private long draw(List<LinkInterest> members, LinkInterest.Rank rank) {
        drawn = null;
        long sum = 0;
        for (int i = 0; i < members.size(); i++) { // without C2, each iterator is allocated
            LinkInterest each = members.get(i);
            if (each.rank() == rank && isReachable(each)) {
                sum += each.weight();
                if (drawn == null || ThreadLocalRandom.current().nextLong(sum) < each.weight()) {
                    drawn = each.next();
                }
            }
        }
        return sum;
    }

    private @Nullable NextHop nearestCluster(List<LinkInterest> members) {
        NextHop nearest = null;
        for (LinkInterest each : members) {
            if (each.rank() == LinkInterest.Rank.OTHER_CLUSTER
                    && (nearest == null || each.next().roundTripNanos() < nearest.roundTripNanos())
                    && isReachable(each)) {
                nearest = each.next();
            }
        }
        return nearest;
    }

    private boolean offer(LocalInterestList members, int from, int to) {
        return members.anyMatch(from, to, this, (local, delivery) -> delivery.offer(local));
    }

    private boolean offer(LocalInterest local) {
        SubscriptionScope scope = local.scope();
        return (scope == SubscriptionScope.CLUSTER || (reachesServices && ForwardingTable.allows(origin.hop(), scope)))
                && (!hasMqttSubject || mayGetMqttSubject(local))
                && (reachesStreaming || scope != SubscriptionScope.SERVICE)
                && (trace == null ? local.deliver(forSubscribers) : local.trace(forSubscribers, trace));
    }

    /** Permissions are checked for the subject behind the prefix only if a pattern names that prefix. Only a copy may pass an import. */
    private boolean mayGetMqttSubject(LocalInterest local) {
        boolean isForeign = local.login().equals(Login.FOREIGN);
        if (MqttLinkSubjects.isOfTunnel(message.subject())) {
            return isMqttCopy && local.login().equals(MqttLinkSubjects.SENDER.login());
        } else if (local.scope() == SubscriptionScope.IMPORT) {
            return isMqttCopy && MqttLinkSubjects.areNamedBy(local.pattern());
        } else if (!isMqttCopy) {
            return !isForeign;
        }
        return MqttLinkSubjects.contains(local.pattern()) && !(isForeign && local.scope() == SubscriptionScope.CLUSTER);
    }

    private boolean isReachable(LinkInterest interest) {
        return reachesLinks
                && (ForwardingTable.allows(origin, interest.origin())
                        || ForwardingTable.allowsTransit(origin, interest.origin(), transitHubs, reachesServices)
                        || ForwardingTable.allowsLoan(origin, interest.origin(), borrowers)
                        || (reachesLeavesOfPeers && interest.origin().column() == HopKind.MESH))
                && interest.next().accepts(message);
    }

    private void assign(NextHop next, Subject group) {
        Assignment known = assignmentOf(next);
        if (known != null) {
            known.add(group);
            return;
        }
        assigned = new Assignment(next, group, assigned);
        if (assignmentsByHop != null) {
            assignmentsByHop.put(next, assigned);
        } else if (++assignments > SEARCHES_MAX) {
            assignmentsByHop = new HashMap<>();
            for (Assignment each = assigned; each != null; each = each.earlier) {
                assignmentsByHop.put(each.next, each);
            }
        }
    }

    private @Nullable Assignment assignmentOf(NextHop next) {
        if (assignmentsByHop != null) {
            return assignmentsByHop.get(next);
        }
        Assignment each = assigned;
        while (each != null && !each.next.equals(next)) {
            each = each.earlier;
        }
        return each;
    }

    private void forward() {
        for (Peer peer : interests.peers()) {
            if (reachesMesh || (isLimitedToBorrowers() && borrowersOfOrigin.contains(peer.nodeId()))) {
                forwardTo(peer);
            }
        }
        NextHop latest = null;
        List<LinkInterest> plain = interests.links().plain();
        for (int i = 0; i < plain.size(); i++) {
            LinkInterest each = plain.get(i);
            if (!each.next().equals(latest) && !interests.hasClientsAt(each.next()) && isReachable(each)) {
                latest = each.next();
                forwardTo(latest);
            }
        }
        for (Assignment each = assigned; each != null; each = each.earlier) {
            if (!each.groups.isEmpty()) {
                forwardTo(each.next, each.take());
            }
        }
    }

    private void forwardTo(NextHop next) {
        Assignment assignment = assignmentOf(next);
        forwardTo(next, assignment == null ? List.of() : assignment.take());
    }

    private void forwardTo(NextHop next, List<Subject> groups) {
        if (trace == null) {
            next.forward(message, groups, origin);
        } else {
            next.forward(message, groups, origin, trace);
        }
        isTaken = true;
    }

    /** Delivers a page of this node or of a peer to the plain subscribers. Returns whether a subscriber or a next hop has taken all of it. */
    static boolean deliver(
            MessagePage page,
            IngressOrigin origin,
            SubscriberSet interests,
            long interestNanos,
            Map<Long, Set<String>> borrowers) {
        boolean isTaken = false;
        for (LocalInterest[] chunk : interests.plain().chunks()) {
            for (LocalInterest local : chunk) {
                if (local.isKnownAt(interestNanos)) {
                    isTaken |= local.deliver(page, origin);
                }
            }
        }
        if (ForwardingTable.allows(origin, IngressOrigin.MESH)) {
            for (Peer peer : interests.peers()) {
                isTaken |= peer.tryForward(page);
            }
        }
        if (MqttLinkSubjects.isReserved(page.subject())) {
            return isTaken;
        }
        NextHop latest = null;
        for (LinkInterest each : interests.links().plain()) {
            if (!each.next().equals(latest)
                    && !interests.hasClientsAt(each.next())
                    && (ForwardingTable.allows(origin, each.origin())
                            || ForwardingTable.allowsLoan(origin, each.origin(), borrowers))) {
                latest = each.next();
                isTaken |= latest.tryForward(page);
            }
        }
        return isTaken;
    }
}
