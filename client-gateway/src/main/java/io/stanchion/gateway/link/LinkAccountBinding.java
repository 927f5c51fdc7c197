package io.stanchion.gateway.link;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.ImporterResubscribeLimit;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionOwner;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLink;
import io.stanchion.gateway.core.account.RequestInfoHeader;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableTaskQueue;
import io.stanchion.gateway.core.flow.TimeSliceScheduler;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.core.router.InterestFilter;
import io.stanchion.gateway.core.router.LinkPeer;
import io.stanchion.gateway.core.router.RouterLink;
import io.stanchion.gateway.core.router.SendWindows;
import io.stanchion.gateway.core.router.SubjectMatch;
import io.stanchion.gateway.core.trace.HeaderBlocks;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.gateway.core.trace.TraceEndpoint;
import io.stanchion.gateway.core.trace.TraceHeaders;
import io.stanchion.gateway.core.trace.Tracer;
import io.stanchion.gateway.link.status.LinkStatus;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.MessageFrame;
import io.stanchion.limit.Limit;
import io.stanchion.proto.Login;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Joins a link to the router of one account, in both directions. The interest that the other server announces is charged to a leaf link, and to the
 * account on other links.
 *
 * <p>The link's event loop passes input in. Any thread may call the other methods.
 */
public final class LinkAccountBinding {

    /** An upper bound for the objects that join a link to one account. The cost of a leaf link includes its only binding. */
    private static final int BINDING_BYTES = 3 << 10;

    /** A longer name is not cached, because nobody is charged for it. */
    private static final int CACHED_NAME_BYTES_MAX = 256;

    private final Link link;
    private final Predicate<Message> accepts;
    private final AccountLink accountLink;
    private final SendWindows.OfAccount windows;

    /** Null on a leaf link. */
    private final @Nullable Subject nameOnWire;

    /** Null on a leaf link, whose input has the time and memory of one account anyway. */
    private final @Nullable InboundInterest inbound;

    private volatile PublishingClient sender;
    private volatile Consumer<Message> beforeSend = message -> {};
    private volatile Predicate<Subject> receivesMqttCopy = copy -> true;
    private volatile boolean namesSpokeClusters;
    private volatile boolean isClosed;

    /** How often the router has announced {@link InterestFilter#STAND_IN} to a leaf link. Guarded by the lock of that router. */
    private int standIns;

    // Owned by the link's event loop
    private long chargedBytes;
    private Subject lastCluster = Subject.of("");
    private String lastClusterName = "";

    LinkAccountBinding(
            Link link, Account account, HopKind hop, String cluster, Login login, Predicate<Message> accepts) {
        this.link = link;
        this.accepts = accepts;
        this.windows = link.output().windowsOf(account);
        this.nameOnWire = link.protocol().namesAccount() ? Subject.of(account.name()) : null;
        this.sender = new PublishingClient.Remote(login);
        this.accountLink = account.attach(hop, cluster, login, new Outlet());
        this.inbound = nameOnWire == null
                ? null
                : new InboundInterest(
                        new InterestTarget(),
                        link.context().memory(),
                        account.name(),
                        link.context().gateway()::nanoTime);
        if (nameOnWire != null) {
            link.execute(() -> charge(BINDING_BYTES));
        }
    }

    /** What the router sees of the link. */
    private final class Outlet implements LinkPeer, SubscriptionOwner {
        @Override
        public boolean accepts(Message message) {
            return !link.isClosed()
                    && !link.input().isSocketLost()
                    && accepts.test(message)
                    && link.output().checkSize(message);
        }

        @Override
        public void send(Message message, List<Subject> queueGroups, String spokeCluster) {
            beforeSend.accept(message);
            Subject copy = MqttLinkSubjects.copyOf(message);
            Message marked =
                    copy == null || accepts.test(message.withSubjects(copy, null)) ? null : withoutMqttCopy(message);
            try {
                link.output()
                        .send(
                                windows.windowOf(message),
                                onWire(spokeCluster),
                                nameOnWire,
                                marked == null ? message : marked,
                                queueGroups);
            } finally {
                release(marked);
            }
        }

        @Override
        public void send(Message message, List<Subject> queueGroups, String spokeCluster, MessageTrace trace) {
            trace.forward(
                    traceEndpoint(), link.doesPeerTrace(), message, copy -> send(copy, queueGroups, spokeCluster));
        }

        @Override
        public boolean isWritable() {
            return windows.isWritable() && (nameOnWire != null || link.isWritable());
        }

        @Override
        public boolean hasRoomForResponses() {
            return windows.hasRoomForResponses();
        }

        @Override
        public long roundTripNanos() {
            return link.roundTripNanos();
        }

        @Override
        public SubscriptionOwner receiver() {
            return this;
        }

        @Override
        public ImporterResubscribeLimit probation() {
            return accountLink.account().importProbation();
        }

        @Override
        public void disconnectForFanOut() {
            link.abort(CloseReason.SLOW_CONSUMER_FAN_OUT);
        }

        @Override
        public boolean isDisconnected() {
            return link.isClosed();
        }
    }

    private final class InterestTarget implements InboundInterest.Target {
        @Override
        public int weightOf(RouterLink.Key key) {
            return accountLink.weightOf(key);
        }

        @Override
        public void setWeight(RouterLink.Key key, int weight) {
            accountLink.onInterest(key.pattern(), key.queueGroup(), key.spokeCluster(), weight);
        }

        @Override
        public boolean hasSeveralTenants() {
            return link.context().hasSeveralTenants();
        }

        @Override
        public void schedule(Runnable task, long delayMillis) {
            link.limitCounters()
                    .record(
                            Limit.LINK_INTEREST_TIME,
                            "{} - the subscription changes of account {} are delayed",
                            link,
                            accountLink.account().name());
            var unused = link.schedule(task, delayMillis);
        }

        @Override
        public void onMemoryExceeded() {
            link.limitCounters()
                    .record(
                            Limit.LINK_MEMORY,
                            "{} - the subscriptions of account {} exceed its share of the memory for links: further queue groups may get no messages"
                                    + " from this node, and further plain subscriptions draw all messages of the account; raise STANCHION_HEAP",
                            link,
                            accountLink.account().name());
        }
    }

    private @Nullable Subject onWire(String spokeCluster) {
        return spokeCluster.isEmpty() || !namesSpokeClusters ? null : Subject.of(spokeCluster);
    }

    public AccountLink accountLink() {
        return accountLink;
    }

    /** Sets the sender of the messages that come from the link. */
    public void setSender(PublishingClient changed) {
        sender = changed;
    }

    /** Tells on which {@link MqttLinkSubjects} the permissions of both sides let a message come in. */
    public void expectMqttCopies(Predicate<Subject> permitted) {
        receivesMqttCopy = permitted;
    }

    /** Sets a listener that any thread calls for each message that goes to the link. An accepted message may still go elsewhere. */
    public void beforeEachSend(Consumer<Message> listener) {
        beforeSend = listener;
    }

    /** Tells the other server all present and future interest that passes the filter. At most once. */
    public void announce(InterestFilter filter) {
        accountLink.announce(filter, this::sendInterest);
    }

    /** From now on, a message on this route names the cluster of the leaf node from which it comes. */
    public void sendSpokeClusters() {
        namesSpokeClusters = true;
    }

    /** Like {@link #announce}, for a route whose interest and messages name the cluster of the leaf node from which they come. */
    public void announceBySpoke(InterestFilter filter) {
        sendSpokeClusters();
        accountLink.announceBySpoke(filter, this::sendInterest);
    }

    private void sendInterest(Subject pattern, @Nullable Subject queue, String spokeCluster, int weight) {
        if (nameOnWire == null && queue == null && pattern.equals(InterestFilter.STAND_IN)) {
            standIns += weight > 0 ? 1 : -1;
            if (standIns != weight) {
                return; // neither the first nor the last
            }
        }
        link.output().send(windows.plain(), new InterestLine(onWire(spokeCluster), nameOnWire, pattern, queue, weight));
    }

    /** Event loop: records interest of the other server. Closes a leaf link if its interest exceeds its share of the memory. */
    public void onInterest(InterestLine line) {
        Subject cluster = line.spokeCluster();
        String clusterName = cluster == null ? "" : nameOf(cluster);
        if (inbound == null) {
            charge(accountLink.onInterest(line.pattern(), line.queue(), clusterName, line.weight()));
        } else {
            link.context().jetStreamWarnings().onInterest(link, accountLink.account(), line);
            inbound.onInterest(new RouterLink.Key(line.pattern(), line.queue(), clusterName), line.weight());
        }
    }

    /** Event loop: whether interest of the other server waits for its turn. */
    boolean isInterestThrottled() {
        return inbound != null && inbound.isThrottled();
    }

    /** Event loop: gives the router all interest that has been read. */
    void flushInterest() {
        if (inbound != null) {
            inbound.flush();
        }
    }

    private void charge(long change) {
        if (change < 0) {
            long released = Math.min(-change, chargedBytes);
            chargedBytes -= released;
            link.release(released);
        } else if (link.tryCharge(change)) {
            chargedBytes += change;
        }
    }

    /** Event loop: the subscribers of a subject, after all interest that has been read. Valid until the next match on this loop. */
    public SubjectMatch match(Subject subject) {
        flushInterest();
        return link.loopContext()
                .matchCache()
                .find(accountLink.account().router(), subject.array(), 0, subject.length());
    }

    /** Event loop: publishes a message from the other server. */
    public void deliver(MessageFrame frame) {
        deliver(frame, frame.subject(), frame.reply());
    }

    /** Event loop: publishes a message from the other server with another subject or reply. */
    public void deliver(MessageFrame frame, Subject subject, @Nullable Subject reply) {
        SubjectMatch match = match(subject);
        Message message = new Message(match.subject(), reply, frame.headerBytes(), frame.content(), null, sender);
        Message bound = tryRewriteHeaders(message, false);
        try {
            deliver(frame, bound == null ? message : bound, match);
        } finally {
            release(bound);
        }
    }

    private void deliver(MessageFrame frame, Message message, SubjectMatch match) {
        Subject cluster = frame.spokeCluster();
        String clusterName = cluster == null ? "" : nameOf(cluster);
        Tracer tracer = accountLink.account().tracer();
        TraceHeaders traced = tracer.read(message);
        if (traced == null) {
            accountLink.deliver(message, match, frame.queues(), clusterName);
        } else {
            runTraced(message, traced, trace -> accountLink.deliver(message, frame.queues(), clusterName, trace));
        }
    }

    /** Event loop: publishes a message of a leaf link to which a mapping applies. Without a destination, it is only traced. */
    public void deliverMapped(MessageFrame frame, @Nullable Subject destination, @Nullable Subject reply) {
        Message message = new Message(frame.subject(), reply, frame.headerBytes(), frame.content(), null, sender);
        Message bound = tryRewriteHeaders(message, destination != null && !destination.equals(frame.subject()));
        try {
            deliverMapped(bound == null ? message : bound, destination);
        } finally {
            release(bound);
        }
    }

    private void deliverMapped(Message message, @Nullable Subject destination) {
        Subject reply = message.reply();
        TraceHeaders traced = accountLink.account().tracer().read(message);
        if (traced != null) {
            runTraced(message, traced, trace -> {
                trace.onMapped(destination);
                if (destination != null) {
                    accountLink.deliverMapped(message.withSubjects(destination, reply), trace);
                }
            });
        } else if (destination != null) {
            accountLink.deliverMapped(message.withSubjects(destination, reply), null);
        }
    }

    /** Returns null if the headers stay as they are. */
    private @Nullable Message tryRewriteHeaders(Message message, boolean isMapped) {
        Subject copy = MqttLinkSubjects.copyOf(message);
        return copy != null && (isMapped || !receivesMqttCopy.test(copy))
                ? withoutMqttCopy(message)
                : tryBindRequestInfo(message);
    }

    private static Message withoutMqttCopy(Message message) {
        return HeaderBlocks.replace(message, MqttLinkSubjects.headersWithoutCopy(message));
    }

    /** Routes, gateways and the leaf links of the system account may speak for all accounts. */
    private @Nullable Message tryBindRequestInfo(Message message) {
        Account account = accountLink.account();
        return message.headerBytes() == 0
                        || nameOnWire != null
                        || account.equals(link.context().accounts().system())
                ? null
                : RequestInfoHeader.tryBind(message, account.name());
    }

    private static void release(@Nullable Message copy) {
        if (copy != null) {
            copy.content().release();
        }
    }

    private void runTraced(Message message, TraceHeaders headers, Consumer<MessageTrace> delivery) {
        // A server without tracing has not checked whether its client may publish to the destination.
        Permissions publisher = link.doesPeerTrace() ? sender.permissions() : Permissions.NONE;
        accountLink.account().tracer().run(message, headers, traceEndpoint(), publisher, delivery);
    }

    private TraceEndpoint traceEndpoint() {
        TraceEndpoint.Kind kind = switch (accountLink.kind()) {
            case LEAF, HUB -> TraceEndpoint.Kind.LEAF;
            case SUPER_CLUSTER -> TraceEndpoint.Kind.GATEWAY;
            default -> TraceEndpoint.Kind.ROUTE;
        };
        return new TraceEndpoint(kind, link.id(), link.identity().serverName());
    }

    private String nameOf(Subject cluster) {
        if (cluster.length() > CACHED_NAME_BYTES_MAX) {
            return cluster.toString();
        }
        if (!cluster.equals(lastCluster)) {
            lastCluster = cluster;
            lastClusterName = cluster.toString();
        }
        return lastClusterName;
    }

    boolean isClosed() {
        return isClosed;
    }

    LinkStatus.AccountInterest status() {
        return new LinkStatus.AccountInterest(
                accountLink.account().name(), accountLink.interestCount(), accountLink::interestList);
    }

    /** Forgets the interest of the other server, and announces no more. Idempotent. */
    public void close() {
        isClosed = true;
        accountLink.close();
        if (inbound != null) {
            link.loopContext().tryExecute(inbound::close);
        }
        link.execute(() -> {
            link.release(chargedBytes);
            chargedBytes = 0;
        });
    }

    /** Event loop: the link has ended. Removing its interest can take seconds, so it runs in the turns of the account. Completes after that. */
    CompletableFuture<Void> closeInTurns() {
        isClosed = true;
        TimeSliceScheduler share =
                link.loopContext().account(accountLink.account().name()).cleanup();
        ResumableTaskQueue removals = new ResumableTaskQueue(share, Backpressure.Policy.NEVER);
        accountLink.close(removals::add);
        if (inbound != null) {
            removals.add(inbound::close);
        }
        CompletableFuture<Void> removed = new CompletableFuture<>();
        removals.execute(() -> removed.complete(null));
        return removed;
    }
}
