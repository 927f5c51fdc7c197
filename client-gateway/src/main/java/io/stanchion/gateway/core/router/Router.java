package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.ListenerRegistration;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.StreamingAccessRules;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.WeightedMapping;
import io.stanchion.gateway.core.flow.FanOutQueue;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Matches a message and delivers it: directly to the subscribers of this node, through a {@link Peer} to those of other nodes, and
 * through a {@link RouterLink} to those of other NATS servers. Thread-safe; publishing never blocks.
 *
 * <p>After the first delivery of a new leader, deliveries of earlier terms are dropped (fencing). Such a delivery was delayed in transit,
 * or comes from a node that has not yet noticed its loss of leadership. The new leader redelivers the message if it is still
 * unacknowledged.
 */
public final class Router implements MessageBus {
    /** In place of the time of an announcement: the message is for all subscribers, however new. */
    public static final long ALL_INTEREST = 0;

    /** In place of the ID of this node. */
    public static final String THIS_NODE = "";

    /** The clients of the account are announced like members of a queue group. No client can publish there, or join the group. */
    static final Subject CLIENTS = Subject.of("_GR_.clients");

    private static final Subject CLIENTS_GROUP = Subject.of("_sys_");

    private static final Subject ALL_SUBJECTS = Subject.of(">");

    /** The first tokens of what servers subscribe to by themselves, also in an account that nobody uses. */
    private static final List<Subject> SERVER_TOKENS = Stream.of("$SYS", "$JS", "$LDS", "$MQTT", "_GR_", "_R_")
            .map(Subject::of)
            .toList();

    private final InterestTable table;
    private final LimitCounters limitCounters;
    private final RoutedReplies replies;
    private final FanOutQueue fanOut;
    private final LongSupplier nanoTime;
    private final Consumer<LocalInterest> onClosed;

    /** Maps the same subject of two accounts to different slots of a {@link MatchCache}. */
    private final long salt = ThreadLocalRandom.current().nextLong();

    /** A leader or a peer often sends many messages to one subject. A thread that sees an old value only matches again. */
    private @Nullable Match lastMatch;

    /** By Raft group. */
    private final ConcurrentMap<Integer, Long> latestTerms = new ConcurrentHashMap<>();

    /** See {@link ForwardingTable#allowsTransit}. */
    private final Map<Long, HubTransit> transitHubs = new ConcurrentHashMap<>();

    /** See {@link IngressOrigin#gatewayCluster}; by link. */
    private final Map<Long, String> gatewayClusters = new ConcurrentHashMap<>();

    /** See {@link ForwardingTable#allowsLoan}. */
    private final Map<Long, Set<String>> borrowers = new ConcurrentHashMap<>();

    private volatile StreamingAccessRules streaming = StreamingAccessRules.NONE;
    private volatile boolean sharesRequests;
    private volatile boolean offersStreamingToLinks = true;
    private volatile @Nullable Subscriber streamFallback;

    /** See {@link #setRemotes}. */
    private volatile Set<String> remotes = Set.of();

    /** Null if the account has no mappings. */
    private volatile @Nullable MappingTable mappings;

    public Router() {
        this(
                bytes -> {},
                new MemoryCharge(
                        ClientMemoryQuota.forEvictableEntries(MemoryPlan.ofWholeHeap()),
                        ClientMemoryQuota.Owner.of("", "", 0)),
                System::nanoTime,
                MemoryPlan.ofWholeHeap());
    }

    /**
     * @param onPeerBytes called with the change in the memory that the interest of peers uses
     * @param replyMemory for the prefixes of routed replies
     */
    public Router(LongConsumer onPeerBytes, MemoryCharge replyMemory, LongSupplier nanoTime, MemoryPlan plan) {
        this.table = new InterestTable(onPeerBytes);
        this.replies = new RoutedReplies(table, replyMemory, nanoTime);
        this.nanoTime = nanoTime;
        this.limitCounters = plan.limitCounters();
        this.fanOut = new FanOutQueue(this::publishNow, nanoTime, plan);
        this.onClosed = table::remove;
    }

    /** @param found null if the match is not cheap */
    private record Match(
            Subject subject, long generation, @Nullable SubscriberSet found) {}

    /** {@inheritDoc} The next publish on any thread sees it. */
    @Override
    public SubscriptionHandle subscribe(
            Subject pattern, @Nullable Subject queueGroup, SubscriptionScope scope, Subscriber subscriber) {
        if (!pattern.isPattern()) {
            throw new IllegalArgumentException("not a pattern: " + pattern);
        }
        LocalInterest interest =
                new LocalInterest(pattern, queueGroup, scope, subscriber, nanoTime(), onClosed, limitCounters.faults());
        table.add(interest);
        return interest;
    }

    /**
     * Delivers to every matching plain subscriber, and to one member of every matching queue group, in the whole cluster and behind its links.
     * An expensive message of the cluster itself goes through the {@link FanOutQueue}.
     *
     * @return false if there is no subscriber on any node or behind any link
     */
    @Override
    public boolean publish(Message message) {
        return message.sender() == null ? publishOrQueue(message) : publishNow(message);
    }

    /** Replaces the subject mappings. Each link must then {@link RouterLink#announceMappings announce} them. */
    public void setMappings(List<WeightedMapping> changed, String cluster) {
        mappings = changed.isEmpty() ? null : new MappingTable(changed, cluster);
    }

    /** Whether a mapping applies to this subject. It may still leave some messages as they are. */
    public boolean isMapped(Subject subject) {
        return mappingOf(subject) != null;
    }

    /**
     * Returns the subject under which to publish a message that enters the account, or null if a mapping drops the message. Publishing itself
     * never maps, so mappings cannot loop.
     */
    public @Nullable Subject map(Subject subject) {
        MappingTable.Entry mapping = mappingOf(subject);
        return mapping == null ? subject : mapping.draw(subject);
    }

    /** A streaming request is private only under its own subject. */
    private MappingTable.@Nullable Entry mappingOf(Subject subject) {
        MappingTable present = mappings;
        MappingTable.Entry found = present == null ? null : present.find(subject);
        return found == null
                        || subject.hasEmptyToken()
                        || RoutedReplyPrefix.isReserved(subject)
                        || streaming.isRequest(subject)
                ? null
                : found;
    }

    Set<Subject> mappingSources() {
        MappingTable present = mappings;
        return present == null ? Set.of() : present.sources();
    }

    /** Delivers a message of a leaf link after its mapping. The other server could not name the queue groups of the new subject, so all are served. */
    void receiveMapped(Message message, IngressOrigin origin, LinkServingMode services, @Nullable MessageTrace trace) {
        deliver(message, match(message.subject()), null, origin, services, trace);
    }

    /** Publishes for a caller whose time does not belong to this account. */
    public boolean publishOrQueue(Message message) {
        if (isForFanOut(message.subject())) {
            fanOut.add(message);
            return true;
        }
        return publishNow(message);
    }

    /** Publishes a message of a client or link again under another subject. The message passes no link of this node, because it may have come from one. */
    public boolean publishInCluster(Message message) {
        MessageFanOut delivery = new MessageFanOut(message, IngressOrigin.LOCAL, match(message.subject()));
        delivery.includeServices();
        delivery.excludeLinks();
        return delivery.run(null);
    }

    /** See {@link FanOutQueue#execute}. */
    public void executeLater(Runnable task) {
        fanOut.execute(task);
    }

    /** Delivers to the plain subscribers of this node only. Returns false if there is none. */
    public boolean publishOnNode(Message message) {
        MessageFanOut delivery = new MessageFanOut(message, IngressOrigin.LOCAL, match(message.subject()));
        delivery.keepOnNode();
        return isInTime(message.term()) && delivery.run(List.of());
    }

    private boolean isForFanOut(Subject subject) {
        return tryMatch(subject) == null || fanOut.contains(subject);
    }

    private boolean publishNow(Message message) {
        return isInTime(message.term()) && publish(message, match(message.subject()));
    }

    @Override
    public void publish(MessagePage page) {
        if (!isInTime(page.term())) {
            return;
        }
        if (isForFanOut(page.subject())) {
            page.forEach(fanOut::add);
            return;
        }
        SubscriberSet found = match(page.subject());
        if (found.hasGroups()) { // each message goes to one member
            page.forEach(message -> publish(message, found));
        } else {
            MessageFanOut.deliver(page, IngressOrigin.LOCAL, found, ALL_INTEREST, borrowers);
        }
    }

    /**
     * Delivers messages that a peer has routed here to the plain subscribers of this node and of its leaf nodes.
     *
     * @param interestNanos the {@link #nanoTime} of this router's latest announcement that the leader knew, or {@link #ALL_INTEREST}. A newer
     *     subscription to exactly this subject gets nothing: its client may have received the messages through another node meanwhile
     * @return whether a subscriber or a link has taken the whole page
     */
    public boolean deliverFromPeer(MessagePage page, long interestNanos, IngressOrigin origin) {
        return isInTime(page.term())
                && MessageFanOut.deliver(page, origin, match(page.subject()), interestNanos, borrowers);
    }

    /**
     * Delivers plain messages of a peer as one page, if their subject has only a few subscribers, and all are connections of this account. Otherwise
     * returns false and builds no page: imports and links take time for each message, and a turn cannot end within a page.
     */
    public boolean tryDeliverFromPeer(Subject subject, Supplier<MessagePage> page) {
        SubscriberSet interests = tryMatch(subject);
        if (interests == null
                || !interests.takesPlainPages()
                || RoutedReplyPrefix.isIn(subject)
                || MqttLinkSubjects.isReserved(subject)) {
            return false;
        }
        MessageFanOut.deliver(page.get(), IngressOrigin.MESH, interests, ALL_INTEREST, borrowers);
        return true;
    }

    private SubscriberSet match(Subject subject) {
        SubscriberSet cheap = tryMatch(subject);
        return cheap == null ? trie().match(subject) : cheap;
    }

    private @Nullable SubscriberSet tryMatch(Subject subject) {
        InterestTrie present = trie();
        Match last = lastMatch;
        if (last == null || last.generation != present.generation() || !last.subject.equals(subject)) {
            last = new Match(subject, present.generation(), present.tryMatch(subject));
            lastMatch = last;
        }
        return last.found;
    }

    /**
     * Publishes with a match that the caller has already looked up.
     *
     * @param match a current match of this router for the message's subject
     */
    public boolean publish(Message message, SubjectMatch match) {
        return publish(message, match.interests());
    }

    /** Publishes a traced message of a client. */
    public boolean publish(Message message, MessageTrace trace) {
        if (!trace.isOnly() && replies.isRemembering() && trace.endAt(message, replies::tryAnswer)) {
            return true;
        }
        return deliver(message, match(message.subject()), null, IngressOrigin.LOCAL, LinkServingMode.SERVED, trace);
    }

    private boolean publish(Message message, SubscriberSet interests) {
        if (replies.isRemembering() && replies.tryAnswer(message)) {
            return true;
        }
        if (!interests.links().isEmpty() || sharesRequests || MqttLinkSubjects.isReserved(message.subject())) {
            return deliver(message, interests, null, IngressOrigin.LOCAL, LinkServingMode.SERVED, null);
        }
        boolean isTaken = offerToFallback(message, interests, null);
        return deliverInCluster(message, interests) || isTaken;
    }

    /**
     * Sets the service that sees the requests of clients for which this node has no stream; null for none. A subscription to {@code >} cannot do
     * that, because every inbox would seem to have a subscriber.
     */
    public void setStreamFallback(@Nullable Subscriber fallback) {
        streamFallback = fallback;
    }

    private boolean offerToFallback(Message message, SubscriberSet interests, @Nullable MessageTrace trace) {
        Subscriber fallback = message.reply() == null ? null : streamFallback;
        return fallback != null
                && message.sender() != null
                && !message.isPrivate()
                && !interests.hasService()
                && !interests.plain().hasOwnStream()
                && (trace == null ? fallback.deliver(message) : trace.deliver(fallback, message));
    }

    /** Whether a subject has a queue group, or a plain subscriber that does not listen to all of a wider pattern. Streams do not count. */
    public boolean hasSubscriberWithin(Subject subject, Subject wider) {
        InterestTrie trie = trie();
        List<SubscriberSet> all = trie.tryMatchByPattern(subject);
        List<SubscriberSet> wide = trie.tryMatchByPattern(wider);
        return all == null
                || wide == null
                || all.stream()
                        .anyMatch(found -> found.hasGroups()
                                || !(found.isEmpty() || found.plain().hasStream() || wide.contains(found)));
    }

    /**
     * Delivers a message that a peer has routed here to the subscribers of this node and of its leaf nodes: to the plain ones, and to one
     * member of each named group.
     *
     * @param origin a relayed one
     * @return whether a subscriber or a link has taken the message
     */
    public boolean deliverFromPeer(Message message, List<Subject> queueGroups, IngressOrigin origin) {
        return isInTime(message.term())
                && receive(message, match(message.subject()), queueGroups, origin, LinkServingMode.OFF);
    }

    /** The same for a message that may be a leader's, see {@link #deliverFromPeer(MessagePage, long, IngressOrigin)}. */
    public boolean deliverFromPeer(
            Message message, List<Subject> queueGroups, IngressOrigin origin, long interestNanos) {
        if (interestNanos == ALL_INTEREST || RoutedReplyPrefix.isIn(message.subject())) {
            return deliverFromPeer(message, queueGroups, origin);
        }
        if (!isInTime(message.term())) {
            return false;
        }
        MessageFanOut delivery = new MessageFanOut(message, origin, match(message.subject()));
        delivery.includeLoans(borrowers);
        delivery.excludeNewerThan(interestNanos);
        return delivery.run(queueGroups);
    }

    /** Delivers a message of a peer or a link. Returns whether it was taken. */
    boolean receive(
            Message message,
            SubscriberSet interests,
            List<Subject> queueGroups,
            IngressOrigin origin,
            LinkServingMode services) {
        if (!RoutedReplyPrefix.isIn(message.subject())) {
            return deliver(message, interests, queueGroups, origin, services, null);
        }
        if (origin.hop() == HopKind.HUB) {
            boolean isServed = services == LinkServingMode.SERVED;
            return replies.tryForwardToGateway(
                    message, origin, gateway -> ForwardingTable.allowsTransit(origin, gateway, transitHubs, isServed));
        }
        Message reply = replies.receive(message, origin);
        return reply != null
                && !RoutedReplyPrefix.isReserved(reply.subject())
                && deliver(reply, trie().match(reply.subject()), null, origin.republished(), LinkServingMode.OFF, null);
    }

    /** The same for a traced message. The trace of a routed reply ends here. */
    public void receive(
            Message message,
            List<Subject> queueGroups,
            IngressOrigin origin,
            LinkServingMode services,
            MessageTrace trace) {
        SubscriberSet interests = match(message.subject());
        if (RoutedReplyPrefix.isIn(message.subject())) {
            trace.endAt(message, copy -> {
                receive(copy, interests, queueGroups, origin, services);
                return true;
            });
        } else {
            deliver(message, interests, queueGroups, origin, services, trace);
        }
    }

    /** @param queueGroups null for all */
    private boolean deliver(
            Message message,
            SubscriberSet interests,
            @Nullable List<Subject> queueGroups,
            IngressOrigin origin,
            LinkServingMode services,
            @Nullable MessageTrace trace) {
        MessageFanOut delivery = new MessageFanOut(message, origin, interests);
        delivery.traceWith(trace);
        delivery.includeTransit(transitHubs);
        delivery.includeLoans(borrowers);
        if (queueGroups == null && origin.hop() == HopKind.HUB) {
            delivery.includeMesh(); // only this node has mapped the message
        }
        if (services == LinkServingMode.SERVED) {
            delivery.includeServices();
        }
        if (interests.hasService() && !offersStreamingToLinks && !origin.isClient()) {
            delivery.excludeStreaming(); // the request may be for a streaming server behind another link
            if (needsChannelCheck(message)) {
                delivery.keepOnNode();
            }
        } else if (interests.hasService() && message.sender() != null && !sharesRequests) {
            delivery.excludeLinks(); // another streaming server with the same cluster ID would store the message, too
        } else if (sharesRequests && needsChannelCheck(message)) {
            delivery.keepOnNode(); // another partition would apply the rights of the link
        }
        Subject reply = message.reply();
        if (reply != null && RoutedReplyPrefix.isIn(reply) && interests.hasClients()) {
            delivery.showSubscribers(replies.forSubscribers(message, reply, origin));
        }
        boolean isTaken = services == LinkServingMode.SERVED && offerToFallback(message, interests, trace);
        return delivery.run(queueGroups) || isTaken;
    }

    private boolean needsChannelCheck(Message message) {
        PublishingClient sender = message.sender();
        return sender != null && sender.permissions().channels() != null && streaming.isRequest(message.subject());
    }

    /** From now on, requests to the streaming service of this node also go to links. Partitions need this: each must see every request. */
    public void shareRequestsWithLinks() {
        sharesRequests = true;
    }

    /** Links neither learn of the streaming service nor reach it. To be called before the first link opens. */
    public void hideStreamingFromLinks() {
        offersStreamingToLinks = false;
    }

    public boolean offersStreamingToLinks() {
        return offersStreamingToLinks;
    }

    /**
     * Makes this node a server of a super-cluster: its requests to other clusters carry this prefix while their reply subject is new, and
     * answers with the prefix are published here.
     *
     * @param prefix see {@link RoutedReplyPrefix#of}
     */
    public void acceptRoutedReplies(Subject prefix) {
        replies.accept(prefix);
    }

    /** See {@link #acceptRoutedReplies}. */
    public boolean isInSuperCluster() {
        return replies.hasOwnPrefix();
    }

    /** Releases the memory of the reply prefixes that are no longer used. To be called periodically. */
    public void removeExpiredReplies() {
        replies.removeExpired();
    }

    /** Called for a new leader. Deliveries of earlier terms are dropped from now on. */
    public void onNewTerm(Term term) {
        latestTerms.merge(term.group(), term.number(), Math::max);
    }

    private boolean isInTime(@Nullable Term term) {
        if (term == null) {
            return true;
        }
        Long latest = latestTerms.get(term.group());
        return (latest != null && latest == term.number())
                || latestTerms.merge(term.group(), term.number(), Math::max) == term.number();
    }

    /** Whether this literal subject has a subscriber on any known node or behind any link. */
    public boolean hasInterest(Subject subject) {
        return mayMatch(subject, found -> !found.isEmpty());
    }

    /** Whether a client, a stream, an import or NATS Streaming listens in this account, on any known node or behind any link. */
    public boolean hasApplicationInterest() {
        return !trie().hasOnly(SERVER_TOKENS);
    }

    /** Tests the subscribers of each matching pattern. Assumes true if thousands of wildcard patterns would have to be searched. */
    private boolean mayMatch(Subject subject, Predicate<SubscriberSet> test) {
        List<SubscriberSet> patterns = trie().tryMatchByPattern(subject);
        return patterns == null || patterns.stream().anyMatch(test);
    }

    /** Whether a queue group has a member for this literal subject, on any known node or behind any link. */
    public boolean hasGroupMember(Subject subject, Subject queueGroup) {
        return mayMatch(
                subject,
                found -> found.group(queueGroup) != null
                        || !found.links().members(queueGroup).isEmpty());
    }

    /** Whether anybody but the MQTT store of this account may want the copy with this subject. A client that subscribes to everything gets none. */
    public boolean wantsMqttCopy(Subject subject) {
        SubscriberSet toAll = trie().at(ALL_SUBJECTS);
        return mayMatch(subject, found -> {
            int ownStores =
                    found.plain().firstOnNode(local -> local.login().equals(MqttLinkSubjects.SENDER.login())) == null
                            ? 0
                            : 1;
            return !found.links().isEmpty()
                    || (!found.equals(toAll)
                            && (found.plain().size() > ownStores || found.peers().length > 0 || found.hasGroups()));
        });
    }

    /** Whether a link of this node or of another node has announced exactly this pattern. */
    public boolean isAnnouncedByLink(Subject pattern) {
        return !trie().at(pattern).links().isEmpty();
    }

    /** The clusters behind gateways that have announced plain interest in exactly this pattern. */
    public Set<String> clustersAnnouncing(Subject pattern) {
        return trie().at(pattern).members(null).linked().otherClusters();
    }

    /** The clusters to which this node can send. An {@link #observe observer} sees a change as one of {@link RoutedReplyPrefix#patternOfCluster}. */
    public Set<String> otherClusters() {
        return gatewayClusters.values().stream()
                .filter(name -> clustersAnnouncing(RoutedReplyPrefix.patternOfCluster(name))
                        .contains(name))
                .collect(Collectors.toSet());
    }

    public StreamingAccessRules streaming() {
        return streaming;
    }

    /** {@inheritDoc} The guard remains after the service has stopped, because other nodes still send their traffic here. */
    @Override
    public void guardWith(StreamingAccessRules guard) {
        streaming = guard;
    }

    /**
     * The destination to which a message with this literal subject would be sent now: a subscription of this node, otherwise the connection
     * to a peer. Compare two results by identity: if they differ, the subscriber has moved or its node was reconnected, and messages in
     * flight may be lost. A subscription to exactly this subject takes precedence over subscriptions with wildcards. So a monitoring tool
     * that subscribes to {@code >} is not mistaken for the subscriber. Each announcement of a peer or link is a destination of its own.
     *
     * @return null if there is no subscriber
     */
    @Override
    public @Nullable Object destination(Subject subject, @Nullable AuthorizedRecipient recipient) {
        return InboxResolver.find(trie(), subject, recipient == null ? null : resolve(recipient));
    }

    /**
     * The {@link #destination} of a push consumer. Only a subscription to exactly this subject and in exactly this queue group counts, so that a
     * monitoring tool does not use up the messages of an absent worker. As in nats-server, any interest of another cluster counts too.
     */
    public @Nullable Object boundDestination(
            Subject subject, @Nullable Subject queueGroup, AuthorizedRecipient recipient) {
        return InboxResolver.findBound(trie(), subject, queueGroup, resolve(recipient));
    }

    /** Sets the IDs of the leaf remotes that exist. Observers are told, because a consumer may have another destination now. */
    public void setRemotes(Set<String> ids) {
        remotes = ids;
        table.reportAllChanged();
    }

    /**
     * A consumer remembers the remote that has named a subject in {@code deny_imports}. If that remote is gone, its addresses may have changed. So
     * the other remotes take its place, but never a client or a stream.
     */
    public AuthorizedRecipient resolve(AuthorizedRecipient recipient) {
        Login login = recipient.login();
        return login.isOfRemote() && !remotes.contains(login.remoteId())
                ? AuthorizedRecipient.ofJetStream(login.ofAnyRemote(), recipient.isPrivate())
                : recipient;
    }

    /**
     * The IDs of the nodes whose clients or links may take a delivery, perhaps with {@link #THIS_NODE}; empty if they are unknown. Monitoring tools
     * do not count: a plain subscription to {@code >}, or with any wildcard if there is also one to exactly this subject.
     */
    public List<String> nodesOf(Subject subject, @Nullable Subject queueGroup, AuthorizedRecipient recipient) {
        return InboxResolver.nodesOf(trie(), subject, queueGroup, resolve(recipient));
    }

    /** As {@link #hasInterest}, without the subscriptions that have wildcards. */
    public boolean hasExactInterest(Subject subject) {
        return !trie().exactly(subject).isEmpty();
    }

    /** Whether more than one node has a subscriber to exactly this subject. Each link counts as a node. */
    public boolean isOnSeveralNodes(Subject subject) {
        SubscriberSet interests = trie().exactly(subject);
        return Math.min(1, interests.plain().size())
                        + interests.peers().length
                        + interests.links().plain().size()
                > 1;
    }

    /** Like {@link #isOnSeveralNodes(Subject)}, but ignores the subscribers that would not receive a message for this recipient. */
    public boolean isOnSeveralNodes(Subject subject, @Nullable AuthorizedRecipient recipient) {
        return isOnSeveralNodes(subject) && InboxResolver.countNodes(trie().exactly(subject), recipient) > 1;
    }

    /**
     * The ID of the node whose client subscribes to this literal subject, and receives the messages for this recipient; null if there is none.
     *
     * @param self the ID of this node
     */
    public @Nullable String nodeOf(Subject subject, @Nullable AuthorizedRecipient recipient, String self) {
        return InboxResolver.nodeOf(trie().exactly(subject), recipient, self);
    }

    /**
     * Whether a publisher may send another page to the destination, see {@link Subscriber#isWritable} and {@link NextHop.Path#isWritable}.
     *
     * @param destination a result of {@link #destination}
     */
    @Override
    public boolean isWritable(Object destination) {
        if (destination instanceof LocalInterest local) {
            return local.subscriber().isWritable();
        }
        return !(destination instanceof NextHop.Path path) || path.isWritable();
    }

    /** {@inheritDoc} If the destination is a queue group, which may choose any member, all of them must be writable. */
    @Override
    public boolean isWritable(Subject subject, Object destination) {
        if (!fanOut.isWritable() && isForFanOut(subject)) {
            return false;
        }
        if (destination instanceof Subject name) {
            for (SubscriberSet found :
                    Objects.requireNonNullElse(trie().tryMatchByPattern(subject), List.<SubscriberSet>of())) {
                QueueGroupInterest group = found.group(name);
                if (group != null && !group.isWritable()) {
                    return false;
                }
            }
        }
        return isWritable(destination);
    }

    @Override
    public boolean isInterestKnown() {
        return true;
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public LimitCounters limitCounters() {
        return limitCounters;
    }

    @Override
    public int payloadMaxBytes() {
        return Integer.MAX_VALUE;
    }

    /** Calls the visitor for each plain subscriber of this node that matches this subject. */
    public void forEachPlain(Subject subject, Consumer<Subscriber> visitor) {
        for (LocalInterest[] chunk : trie().match(subject).plain().chunks()) {
            for (LocalInterest local : chunk) {
                visitor.accept(local.subscriber());
            }
        }
    }

    /** Sets the number of subscriptions that one user has to a pattern at a peer; 0 removes them. An invalid pattern is ignored. */
    public void onPeerInterest(Peer peer, Subject pattern, @Nullable Subject queueGroup, Login login, int count) {
        if (pattern.isPattern()) {
            table.set(pattern, new RemoteInterest(peer, queueGroup, login, Math.max(count, 0)));
        }
    }

    /** Sets interest that a peer has announced for its clients, or for the link that the relayed origin names. */
    public void onPeerInterest(
            Peer peer, Subject pattern, @Nullable Subject queueGroup, Login login, IngressOrigin origin, int count) {
        if (origin.isClient()) {
            onPeerInterest(peer, pattern, queueGroup, login, count);
        } else if (pattern.isPattern()) {
            table.set(
                    pattern,
                    new LinkInterest(peer, origin.withNode(peer.nodeId()), queueGroup, login, count, nanoTime()));
        }
    }

    /** Forgets all interest of a peer. */
    public void onPeerGone(Peer peer) {
        table.remove(peer);
    }

    /** Calls the listener for all interest that other nodes can reach here before this method returns, and then for every change. */
    public AutoCloseable listen(InterestListener listener) {
        return table.listen(listener);
    }

    /**
     * Reports each later change of the subscribers on any node or behind any link.
     *
     * @param observer receives a pattern that covers the change, on the thread that has made it; must not block
     */
    public ListenerRegistration observe(Consumer<Subject> observer) {
        return table.observe(observer);
    }

    /** Announces to the other nodes how many clients of the account this node has. */
    public void announceClients(IntSupplier count) {
        table.announceToMesh(CLIENTS, CLIENTS_GROUP, count);
    }

    /** How many clients of the account the other nodes have announced. */
    public int remoteClients() {
        QueueGroupInterest clients = trie().exactly(CLIENTS).group(CLIENTS_GROUP);
        return clients == null ? 0 : clients.destinations();
    }

    long salt() {
        return salt;
    }

    InterestTrie trie() {
        return table.trie();
    }

    InterestTable table() {
        return table;
    }

    Map<Long, HubTransit> transitHubs() {
        return transitHubs;
    }

    Map<Long, Set<String>> borrowers() {
        return borrowers;
    }

    Map<Long, String> gatewayClusters() {
        return gatewayClusters;
    }

    RoutedReplies replies() {
        return replies;
    }

    /** The monotonic clock that dates the subscriptions of this node. */
    public long nanoTime() {
        return nanoTime.getAsLong();
    }

    /** The hot path, for a message in which no link is interested; {@link MessageFanOut} is the general one. False if nobody has taken it. */
    private static boolean deliverInCluster(Message message, SubscriberSet interests) {
        boolean taken = false;
        for (LocalInterest[] chunk : interests.plain().chunks()) {
            for (LocalInterest local : chunk) {
                taken |= local.deliver(message);
            }
        }
        PeerFanOut copies = null; // most messages need none
        for (QueueGroupInterest group : interests.groups()) {
            LocalInterestList members = group.members();
            int position =
                    group.destinations() == 1 ? 0 : ThreadLocalRandom.current().nextInt(group.destinations());
            if (offer(message, members, position, members.size())) {
                taken = true;
            } else if (group.hasPeers()) { // a peer always accepts, so no member after the first peer is tried
                copies = copies == null ? new PeerFanOut(interests.peers()) : copies;
                copies.add(group.peerAt(Math.max(position, members.size())), group.name());
            } else {
                taken |= offer(message, members, 0, position);
            }
        }
        if (copies != null) {
            copies.forward(message);
            return true;
        }
        for (Peer peer : interests.peers()) {
            peer.forward(message, List.of(), IngressOrigin.LOCAL);
            taken = true;
        }
        return taken;
    }

    /** Tries members until one accepts. */
    private static boolean offer(Message message, LocalInterestList members, int from, int to) {
        return members.anyMatch(from, to, message, LocalInterest::deliver);
    }
}
