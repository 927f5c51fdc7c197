package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.forwarding.Hop;
import io.stanchion.gateway.core.forwarding.ReplyPrefix;
import io.stanchion.gateway.core.router.SubjectMatch;
import io.stanchion.gateway.link.Link;
import io.stanchion.gateway.link.LinkBinding;
import io.stanchion.gateway.link.serving.ServedLink;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.MessageFrame;
import org.jspecify.annotations.Nullable;

/** The interest and the messages of an established leaf link, which are the same for a hub and a spoke. Owned by the link's event loop. */
final class LeafTraffic {
    private final Link link;
    private final Account account;
    private final LeafRules rules;
    private final LoopDetector loops;
    private final LinkBinding binding;

    /** @param spokeCluster the cluster of the other server if it is the spoke; otherwise empty */
    LeafTraffic(Link link, Account account, String spokeCluster, LeafRules rules, LoopDetector loops) {
        this.link = link;
        this.account = account;
        this.rules = rules;
        this.loops = loops;
        this.binding =
                link.bind(account, link.isDialled() ? Hop.HUB : Hop.LEAF, spokeCluster, rules.login(), this::sends);
    }

    /** Announces all interest, and lets the clients behind the link reach the services. */
    void start(ServedLink served) {
        announce(loops.marker());
        binding.announce(this::announces);
        binding.setSender(served.attach(binding.accountLink(), rules.login(), rules.permissions()));
    }

    /** Announces interest that no subscription stands for, until the link ends. */
    void announce(Subject pattern) {
        link.sendInterest(new InterestLine(null, null, pattern, null, 1));
    }

    private boolean announces(Subject pattern, @Nullable Subject group) {
        return LeafSubjects.isProtocolInterest(pattern)
                || (!LeafSubjects.isLocal(pattern) && rules.announces(pattern, group));
    }

    private boolean sends(Message message) {
        return !LeafSubjects.isLocal(message.subject()) && rules.sends(message);
    }

    /**
     * Whether this interest shows a loop. Some versions of nats-server send the marker of a spoke to the other servers of its cluster. So the
     * marker of another node counts only if it comes from a spoke. If a cycle has only links that we have dialled, one node has both its ends.
     */
    boolean isLoop(InterestLine line) {
        Subject pattern = line.pattern();
        return line.weight() > 0
                && loops.isOfThisCluster(pattern)
                && (!link.isDialled() || pattern.equals(loops.marker()));
    }

    void failAsLoop() {
        link.fail(loops.error() + "; leaf links must form a tree", loops.error(), CloseReason.LOOP_DETECTED);
    }

    /** Returns false if the rules forbid the interest. */
    boolean tryAddInterest(InterestLine line) {
        Subject pattern = line.pattern();
        boolean isTaken = line.weight() == 0
                || LeafSubjects.isProtocolInterest(pattern)
                || (!LeafSubjects.isLocal(pattern) && rules.takesInterest(pattern, line.queue()));
        if (isTaken && !isKnownMarker(line)) {
            binding.onInterest(line);
        }
        return isTaken;
    }

    /**
     * A spoke could repeat the marker of another server, which would then close its own link. If the repetition comes from a real loop, that
     * loop also returns the marker of this node.
     */
    private boolean isKnownMarker(InterestLine line) {
        Subject pattern = line.pattern();
        if (line.weight() == 0 || !LoopDetector.isMarker(pattern)) {
            return false;
        }
        return link.isDialled()
                ? loops.isOfThisCluster(pattern)
                : account.router().isAnnouncedByLink(pattern);
    }

    int interestCount() {
        return binding.accountLink().interestCount();
    }

    /** Returns false if the rules forbid the message. They see the subject behind a reply prefix. A second prefix would hide it, and is refused. */
    boolean tryDeliver(MessageFrame frame) {
        SubjectMatch match = binding.match(ReplyPrefix.strip(frame.subject()));
        if (ReplyPrefix.isIn(match.subject()) || LeafSubjects.isLocal(match.subject()) || !rules.takesMessage(match)) {
            return false;
        }
        binding.deliver(frame);
        return true;
    }
}
