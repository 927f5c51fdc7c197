package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.InboxPrefix;
import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.JetStreamControlSubjects;
import io.stanchion.gateway.core.router.InterestFilter;
import io.stanchion.gateway.core.router.LinkServingMode;
import io.stanchion.gateway.core.router.LoopMarker;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.core.router.SubjectMatch;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkAccountBinding;
import io.stanchion.gateway.link.LinkContext;
import io.stanchion.gateway.link.LinkServingState;
import io.stanchion.gateway.link.status.LeafRole;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.MessageFrame;
import io.stanchion.gateway.wire.NatsLineEncoder;
import io.stanchion.limit.Limit;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The interest and the messages of an established leaf link, which are the same for a hub and a spoke. Owned by the link's event loop. */
final class LeafForwarder implements InterestFilter {

    /** Subjects may be this many times {@code max_control_line}, because a JetStream delivery adds a second subject to that of its client. */
    private static final int SUBJECTS_FACTOR = 2;

    private final LinkContext context;
    private final Link link;
    private final Router router;
    private final LeafRules rules;
    private final LeafRole role;
    private final LoopDetector loops;
    private final LinkAccountBinding binding;

    private final @Nullable Subject ownDomain;
    private final boolean sharesJetStream;

    private final boolean isOfSystem;

    /** Null unless this is a link to a hub, and the node has gateways. */
    private final @Nullable GatewayTransit transit;

    /** @param cluster of the other server; for a hub, see {@link GatewayTransit} */
    LeafForwarder(
            LinkContext context,
            Link link,
            Account account,
            LeafRole role,
            String cluster,
            String otherAccount,
            LeafRules rules,
            LoopDetector loops) {
        this.context = context;
        this.link = link;
        this.router = account.router();
        this.rules = rules;
        this.role = role;
        this.loops = loops;
        this.ownDomain = context.jetStreamDomainApi();
        this.sharesJetStream = "".equals(account.defaultJetStreamDomain());
        this.isOfSystem = account.equals(context.accounts().system());
        this.binding =
                link.bind(account, role.peer(), role.isSpoke() ? "" : cluster, rules.subscriberLogin(), this::sends);
        binding.expectMqttCopies(copy -> rules.announces(copy, null));
        this.transit = role.isSpoke() && router.isInSuperCluster()
                ? new GatewayTransit(link, binding.accountLink(), rules, cluster, otherAccount)
                : null;
    }

    LinkAccountBinding binding() {
        return binding;
    }

    /** Announces all interest, and lets the clients behind the link reach the services. */
    void start(LinkServingState served) {
        announce(loops.marker());
        if (transit != null) {
            transit.start();
        }
        binding.announce(this);
        binding.setSender(served.attach(binding.accountLink(), rules.login(), rules.permissions()));
    }

    void close() {
        if (transit != null) {
            transit.close();
        }
    }

    /** Announces interest that no subscription stands for, until the link ends. */
    void announce(Subject pattern) {
        link.sendInterest(new InterestLine(null, null, pattern, null, 1));
    }

    private boolean isLocal(Subject subject) {
        return !sharesJetStream
                && LeafSubjectPermissions.isLocal(subject)
                && (isOfSystem || !LeafSubjectPermissions.isReplyToSource(subject));
    }

    @Override
    public boolean hidesOtherLinks(Subject pattern) {
        // Any user can claim to be a hub, so such a link must not learn the markers of other servers.
        return rules.hidesOtherLinks(pattern) || (role.isSpoke() && !link.isDialled() && LoopMarker.isMarker(pattern));
    }

    @Override
    public boolean isIsolated() {
        return role.isIsolated();
    }

    @Override
    public boolean allows(Subject pattern, @Nullable Subject group) {
        if (transit != null && transit.isOwnMarker(pattern)) {
            return false; // announced by the transit
        }
        return LeafSubjectPermissions.isProtocolInterest(pattern)
                || (!isLocal(pattern) && rules.announces(pattern, group));
    }

    private boolean sends(Message message) {
        Subject subject = message.subject();
        return !isLocal(subject)
                && (ownDomain == null || !subject.startsWith(ownDomain))
                && !deniesMqttCopy(rules.permissions().subscribe(), subject)
                && rules.sends(message);
    }

    /** A denied subject must not cross the link behind a prefix. */
    private static boolean deniesMqttCopy(SubjectRules subjects, Subject subject) {
        Subject published = MqttLinkSubjects.publishedIn(subject);
        return published != null && subjects.denies(published, null);
    }

    /**
     * Whether this interest shows a loop. Some versions of nats-server send the marker of a spoke to the other servers of its cluster. So the
     * marker of another node counts only if it comes from a spoke. If a cycle has only links to hubs, one node has both its ends.
     */
    boolean isLoop(InterestLine line) {
        Subject pattern = line.pattern();
        return line.weight() > 0
                && loops.isOfThisCluster(pattern)
                && (!role.isSpoke() || pattern.equals(loops.marker()));
    }

    void failAsLoop() {
        link.fail(loops.error() + "; leaf links must form a tree", loops.error(), CloseReason.LOOP_DETECTED);
    }

    /** Whether a leaf link carries this interest, whatever its permissions are. */
    boolean carries(InterestLine line) {
        Subject pattern = line.pattern();
        return pattern.isPattern()
                && !isLocal(pattern)
                && !loops.isOfThisCluster(pattern)
                && checkLength(pattern, line.queue());
    }

    /** Returns false if the rules forbid the subject. They see the subject behind a reply prefix. */
    boolean tryDeliver(MessageFrame frame) {
        SubjectMatch match = binding.match(RoutedReplyPrefix.strip(frame.subject()));
        boolean isRouted = RoutedReplyPrefix.isIn(frame.subject());
        // A second prefix would hide the subject. And behind a prefix, a streaming request would not reach the service
        // that checks it.
        if ((isRouted && (RoutedReplyPrefix.isIn(match.subject()) || match.reachesService()))
                || isLocal(match.subject())
                || deniesMqttCopy(rules.permissions().publish(), match.subject())
                || !rules.takesMessage(match)) {
            return false;
        }
        Subject reply = frame.reply();
        if (checkLength(frame.subject(), reply) && (reply == null || checkReply(RoutedReplyPrefix.strip(reply)))) {
            reply = reply == null ? null : withPermittedSubject(match.subject(), reply);
            // Other servers would remember the prefix of a spoke, and divert what their clients publish to the reply
            // subject.
            Subject plainReply =
                    reply == null || (role.isSpoke() && link.isDialled()) ? reply : RoutedReplyPrefix.strip(reply);
            if (!router.isMapped(frame.subject())) {
                binding.deliver(frame, frame.subject(), plainReply);
            } else if (!role.isSpoke() || binding.accountLink().serviceMode() == LinkServingMode.SERVED) {
                // A hub may send the message to each node, and each would draw another destination.
                binding.deliverMapped(frame, map(frame.subject(), reply), plainReply);
            }
        }
        return true;
    }

    /** As in nats-server, the allow list of a link names the subjects on the wire. Returns null if the message is dropped. */
    private @Nullable Subject map(Subject subject, @Nullable Subject reply) {
        Subject mapped = router.map(subject);
        if (mapped == null || mapped.equals(subject)) {
            return mapped;
        }
        if (JetStreamControlSubjects.contains(mapped)
                && !JetStreamControlSubjects.contains(subject)
                && JetStreamControlSubjects.mayBeFromServer(reply)) {
            logDropped("Publish Violation by a mapping to JetStream; send a request with a reply subject", mapped);
            return null;
        }
        boolean isPermitted = router.streaming().isRequest(mapped)
                ? rules.takesMessage(binding.match(mapped))
                : !rules.permissions().publish().denies(mapped, null);
        if (!isPermitted) {
            logDropped("Publish Violation by the destination of a mapping; permit it on this link", mapped);
        }
        return isPermitted ? mapped : null;
    }

    private boolean checkReply(Subject reply) {
        if (RoutedReplyPrefix.isIn(reply)) {
            logDropped("Publish Violation by a reply with two prefixes", reply);
            return false;
        }
        if (JetStreamControlSubjects.isApi(reply)) {
            logDropped("Publish Violation by a reply subject in the JetStream API", reply);
            return false;
        }
        return true;
    }

    /**
     * The reply of a JetStream delivery tells clients another subject. That must be permitted too, unless a consumer may deliver here. Otherwise
     * the reply is changed so that clients see the subject of the message, also behind further links.
     */
    private Subject withPermittedSubject(Subject subject, Subject reply) {
        Subject plain = RoutedReplyPrefix.strip(reply);
        for (Subject shown : JetStreamDelivery.shownSubjects(plain)) {
            if (!rules.permissions().publish().permits(shown) && !mayBeDeliverSubject(subject)) {
                return JetStreamDelivery.showingOwnSubject(reply, reply.length() - plain.length(), subject);
            }
        }
        return reply;
    }

    /** A pull names an inbox. A push consumer, a mirror and a source need a subscription without wildcards. */
    private boolean mayBeDeliverSubject(Subject subject) {
        return InboxPrefix.isInbox(subject)
                || router.hasExactInterest(Objects.requireNonNullElse(router.map(subject), subject));
    }

    /** A line that fills the limit of this link would exceed the limit of the next one, and end it. */
    private boolean checkLength(Subject subject, @Nullable Subject replyOrGroup) {
        int bytes = subject.length() + (replyOrGroup == null ? 0 : replyOrGroup.length());
        if (bytes > (long) SUBJECTS_FACTOR * context.limits().controlLineMaxBytes()) {
            logDropped(Limit.LINK_MESSAGE_SIZE, "maximum control line exceeded; raise max_control_line", subject);
            return false;
        }
        return true;
    }

    /** Reports a message of the other server that the permissions forbid. */
    void logDropped(String reason, Subject subject) {
        logDropped(Limit.FORBIDDEN_SUBJECT, reason, subject);
    }

    void logDropped(Limit limit, String reason, Subject subject) {
        context.gateway().limitCounters().record(limit, "{} - {} - Subject {}", link, reason, quoted(subject));
    }

    /** Shortened, for the log or an error. */
    static String quoted(Subject subject) {
        return NatsLineEncoder.quoted(LinkIdentity.printable(subject.toString()));
    }
}
