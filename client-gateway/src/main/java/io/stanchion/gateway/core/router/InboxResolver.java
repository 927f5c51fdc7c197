package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.proto.AuthorizedRecipient;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Finds the subscriber of an inbox, for {@link Router#destination}. Clients of this cluster come before subscribers behind links. */
final class InboxResolver {
    private static final RateLimitedLogger warnings =
            new RateLimitedLogger(LoggerFactory.getLogger(InboxResolver.class)::warn);

    /** Stands for any subscriber if thousands of wildcard patterns would have to be searched. */
    private static final Object ASSUMED = new Object();

    private static final Subject EVERYTHING = Subject.of(">");

    private InboxResolver() {}

    static @Nullable Object find(InterestTrie trie, Subject subject, @Nullable AuthorizedRecipient recipient) {
        return find(trie, subject, recipient, Relay.CHAIN_MAX);
    }

    private static @Nullable Object find(
            InterestTrie trie, Subject subject, @Nullable AuthorizedRecipient recipient, int relaysLeft) {
        Object found = firstPlain(List.of(trie.exactly(subject)), recipient);
        if (found == null) {
            List<SubscriberSet> matching = trie.tryMatchByPattern(subject);
            if (matching == null) {
                return ASSUMED;
            }
            found = firstPlain(matching, recipient);
            found = found == null ? firstGroup(matching, recipient) : found;
            found = found == null ? firstStreamOrImport(matching, subject, recipient, relaysLeft) : found;
        }
        return destinationOf(found);
    }

    /** See {@link Router#boundDestination}. */
    static @Nullable Object findBound(
            InterestTrie trie, Subject subject, @Nullable Subject queueGroup, AuthorizedRecipient recipient) {
        List<SubscriberSet> exact = List.of(trie.exactly(subject));
        Object found;
        if (queueGroup == null) {
            found = firstPlain(exact, recipient);
            found = found == null ? firstStreamOrImport(exact, subject, recipient, Relay.CHAIN_MAX) : found;
        } else {
            found = groupFor(exact.get(0), queueGroup, recipient);
            found = found == null ? firstLinked(exact, links -> links.members(queueGroup), recipient) : found;
        }
        if (found == null) {
            found = firstLinked(
                    Objects.requireNonNullElse(trie.tryMatchByPattern(subject), List.of()),
                    InboxResolver::ofOtherClusters,
                    recipient);
        }
        if (found == null
                && recipient.login().isOfRemote()
                && exact.get(0).links().members(queueGroup).stream().anyMatch(each -> !each.receivesFor(recipient))) {
            warnings.write(
                    "a push consumer does not deliver to a subscriber behind a link, because it was created through another leaf remote,"
                            + " with the deliver subject in deny_imports; if that hub now reaches this cluster through another remote or account,"
                            + " let a client of that hub change a setting of the consumer, such as its description subject={}",
                    subject);
        }
        return destinationOf(found);
    }

    private static List<LinkInterest> ofOtherClusters(LinkInterests links) {
        return links.entries()
                .filter(each -> each.origin().kind() == HopKind.SUPER_CLUSTER)
                .toList();
    }

    /** The name of the group as in {@link #firstGroup}, if a member on any node receives the messages for this recipient. */
    private static @Nullable Subject groupFor(SubscriberSet interests, Subject name, AuthorizedRecipient recipient) {
        QueueGroupInterest group = interests.group(name);
        if (group == null) {
            return null;
        }
        boolean isReceived = !recipient.isPrivate()
                || group.members().firstFor(recipient) != null
                || Arrays.stream(interests.remote())
                        .anyMatch(remote -> Objects.equals(name, remote.queueGroup()) && remote.receivesFor(recipient));
        return isReceived ? group.name() : null;
    }

    /** A stream, or else the destination behind the first service import. Following all imports could take exponential time. */
    private static @Nullable Object firstStreamOrImport(
            List<SubscriberSet> patterns, Subject subject, @Nullable AuthorizedRecipient recipient, int relaysLeft) {
        if (recipient == null || !ServerSender.isAddressable(subject, recipient)) {
            return null;
        }
        Relay relay = null;
        for (SubscriberSet interests : patterns) {
            LocalInterest stream = interests
                    .plain()
                    .firstOnNode(local -> local.scope() == SubscriptionScope.STREAM
                            && local.subscriber().storesDeliveriesTo(subject));
            if (stream != null) {
                return stream;
            }
            relay = relay == null ? interests.plain().firstRelay() : relay;
        }
        return relay == null || relaysLeft == 0
                ? null
                : find(relay.target().trie(), relay.targetSubject(subject), recipient, relaysLeft - 1);
    }

    private static @Nullable Object destinationOf(@Nullable Object found) {
        if (found instanceof LinkInterest linked) {
            return linked.destination();
        }
        return found instanceof RemoteInterest remote ? remote.destination() : found;
    }

    static @Nullable String nodeOf(SubscriberSet interests, @Nullable AuthorizedRecipient recipient, String self) {
        Object found = firstPlain(List.of(interests), recipient);
        if (found instanceof LocalInterest) {
            return self;
        }
        return found instanceof RemoteInterest remote ? remote.peer().nodeId() : null;
    }

    /** See {@link Router#nodesOf}. */
    static List<String> nodesOf(
            InterestTrie trie, Subject subject, @Nullable Subject queueGroup, AuthorizedRecipient recipient) {
        List<String> nodes = new ArrayList<>(1);
        addNodes(trie.exactly(subject), queueGroup, recipient, nodes);
        // A queue group chooses among the members of all patterns.
        List<SubscriberSet> matching =
                nodes.isEmpty() || queueGroup != null ? trie.tryMatchByPattern(subject) : List.of();
        if (matching == null) {
            return List.of();
        }
        for (SubscriberSet interests : matching) {
            if (queueGroup != null || !interests.equals(trie.at(EVERYTHING))) {
                addNodes(interests, queueGroup, recipient, nodes);
            }
        }
        return nodes;
    }

    private static void addNodes(
            SubscriberSet interests, @Nullable Subject queueGroup, AuthorizedRecipient recipient, List<String> nodes) {
        QueueGroupInterest group = queueGroup == null ? null : interests.group(queueGroup);
        if (queueGroup == null) {
            addIf(interests.plain().firstFor(recipient) != null, Router.THIS_NODE, nodes);
            for (RemoteInterest remote : interests.remote()) {
                if (remote.queueGroup() != null) {
                    break; // the plain ones come first
                }
                addIf(remote.receivesFor(recipient), remote.peer().nodeId(), nodes);
            }
        } else if (group != null) {
            addIf(group.members().size() > 0, Router.THIS_NODE, nodes);
            for (Peer peer : group.peers()) {
                addIf(true, peer.nodeId(), nodes);
            }
        }
        for (LinkInterest each : interests.links().members(queueGroup)) {
            addIf(
                    each.receivesFor(recipient),
                    each.next() instanceof Peer peer ? peer.nodeId() : Router.THIS_NODE,
                    nodes);
        }
    }

    private static void addIf(boolean receives, String node, List<String> nodes) {
        if (receives && !nodes.contains(node)) {
            nodes.add(node);
        }
    }

    /** The nodes and links with a plain subscriber that receives the messages for this recipient. */
    static long countNodes(SubscriberSet interests, @Nullable AuthorizedRecipient recipient) {
        Set<Peer> peers = new HashSet<>();
        for (RemoteInterest remote : interests.remote()) {
            if (remote.queueGroup() != null) {
                break; // the plain ones come first
            } else if (remote.receivesFor(recipient)) {
                peers.add(remote.peer());
            }
        }
        long links = interests.links().plain().stream()
                .filter(each -> each.receivesFor(recipient))
                .count();
        return links + peers.size() + (interests.plain().firstFor(recipient) == null ? 0 : 1);
    }

    /** A {@link LocalInterest}, or else a {@link RemoteInterest}, or else a {@link LinkInterest}. */
    private static @Nullable Object firstPlain(List<SubscriberSet> patterns, @Nullable AuthorizedRecipient recipient) {
        RemoteInterest first = null;
        for (SubscriberSet interests : patterns) {
            LocalInterest local = interests.plain().firstFor(recipient);
            if (local != null) {
                return local;
            }
            for (RemoteInterest remote : interests.remote()) {
                if (first != null || remote.queueGroup() != null) {
                    break; // the plain ones come first
                } else if (remote.receivesFor(recipient)) {
                    first = remote;
                }
            }
        }
        return first == null ? firstLinked(patterns, LinkInterests::plain, recipient) : first;
    }

    /** The name of a queue group, which stays the same object while the group has members; or else a {@link LinkInterest}. */
    private static @Nullable Object firstGroup(List<SubscriberSet> patterns, @Nullable AuthorizedRecipient recipient) {
        for (SubscriberSet interests : patterns) {
            for (QueueGroupInterest group : interests.groups()) {
                if (group.members().firstFor(recipient) != null) {
                    return group.name();
                }
            }
            for (RemoteInterest remote : interests.remote()) {
                Subject name = remote.queueGroup();
                if (name != null && remote.receivesFor(recipient)) {
                    return Objects.requireNonNull(interests.group(name)).name();
                }
            }
        }
        return firstLinked(patterns, LinkInterests::groupMembers, recipient);
    }

    private static @Nullable LinkInterest firstLinked(
            List<SubscriberSet> patterns,
            Function<LinkInterests, List<LinkInterest>> candidates,
            @Nullable AuthorizedRecipient recipient) {
        for (SubscriberSet interests : patterns) {
            for (LinkInterest each : candidates.apply(interests.links())) {
                if (each.receivesFor(recipient) && each.next().path() != null) {
                    return each;
                }
            }
        }
        return null;
    }
}
