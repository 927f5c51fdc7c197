package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.AuthorizedRecipient;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the subscriber of an inbox, for {@link Router#destination}. Clients of this cluster come before subscribers behind links. */
final class InboxResolver {
    /** Stands for any subscriber if thousands of wildcard patterns would have to be searched. */
    private static final Object ASSUMED = new Object();

    private InboxResolver() {}

    static @Nullable Object find(InterestTrie trie, Subject subject, @Nullable AuthorizedRecipient recipient) {
        Object found = firstPlain(List.of(trie.exactly(subject)), recipient);
        if (found == null) {
            List<SubscriberSet> matching = trie.tryMatchByPattern(subject);
            if (matching == null) {
                return ASSUMED;
            }
            found = firstPlain(matching, recipient);
            if (found == null) {
                found = firstGroup(matching, recipient);
            }
        }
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
