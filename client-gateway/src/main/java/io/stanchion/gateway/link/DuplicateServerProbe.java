package io.stanchion.gateway.link;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.NoResponders;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.router.HopKind;
import java.util.List;
import java.util.UUID;

/**
 * Asks whether a streaming server is behind a link that has announced the subject of our connect requests. It could also be a monitoring tool.
 * Every streaming server answers an empty connect request, and none opens a session for it. Owned by the thread of {@link DuplicateServerDetector}.
 */
final class DuplicateServerProbe implements AutoCloseable {
    private static final int PAUSE_POLLS_MAX = 100;

    private final LinkServingState link;
    private final Account account;
    private final Subject connects;

    /** Other links see only the wildcard, so they cannot answer in the name of this link. */
    private final Subject inbox;

    private final SubscriptionHandle replies;
    private volatile boolean isAnswered;
    private int pausePolls = 1;
    private int pollsLeft;

    DuplicateServerProbe(LinkServingState link, Account account, Subject connects) {
        this.link = link;
        this.account = account;
        this.connects = connects;
        String prefix = "_INBOX." + Nuid.next() + ".";
        this.inbox = Subject.of(prefix + UUID.randomUUID());
        this.replies =
                account.router().subscribe(Subject.of(prefix + "*"), null, SubscriptionScope.CLUSTER, this::onReply);
    }

    private boolean onReply(Message reply) {
        if (reply.subject().equals(inbox) && !NoResponders.isStatusOf(reply)) {
            isAnswered = true;
        }
        return true;
    }

    /** Returns whether a streaming server has answered. Otherwise sends the request again, with exponential backoff. */
    boolean poll() {
        if (!isAnswered && --pollsLeft <= 0) {
            pollsLeft = pausePolls;
            pausePolls = Math.min(2 * pausePolls, PAUSE_POLLS_MAX);
            boolean namesAccount = link.kind() == HopKind.ROUTE || link.kind() == HopKind.SUPER_CLUSTER;
            Message request = new Message(connects, inbox, 0, Unpooled.EMPTY_BUFFER);
            link.link().sendMessage(null, namesAccount ? Subject.of(account.name()) : null, request, List.of());
        }
        return isAnswered;
    }

    @Override
    public void close() {
        replies.close();
    }
}
