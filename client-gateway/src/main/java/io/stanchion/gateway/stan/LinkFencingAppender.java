package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.service.Caller;
import io.stanchion.gateway.service.FencedRefusalSender;
import io.stanchion.gateway.service.LinkRequestAdmission;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.limit.LimitCounters;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends the requests of clients to the log. A request that came through a link needs two things more. Thread-safe.
 *
 * <ul>
 *   <li>It carries the {@link LinkAsSender#epoch epoch} of its link. Only the first command of a request needs the epoch: if that command is applied,
 *       no other node works on the request.
 *   <li>It is refused if the log is saturated, see {@link LinkRequestAdmission}.
 * </ul>
 *
 * <p>Both methods must be called during the delivery of the request, on the same thread.
 */
final class LinkFencingAppender {
    private final ReplicatedLog log;
    private final LimitCounters limitCounters;
    private final FencedRefusalSender refusals;

    LinkFencingAppender(ReplicatedLog log, MemoryPlan plan) {
        this.log = log;
        this.limitCounters = plan.limitCounters();
        this.refusals = new FencedRefusalSender(log, plan);
    }

    /** @param onReply not called if another node serves the caller's link by now */
    void append(Caller caller, String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        LinkAsSender link = caller.link();
        if (link == null) {
            log.append(channel, command, onReply);
            return;
        }
        long epoch = link.epoch();
        int bytes = command.getSerializedSize() + LinkRequestAdmission.REQUEST_BYTES;
        Consumer<ReplyProto> onAnswer = reply -> {
            link.addPendingBytes(-bytes);
            if (reply.hasRefusal()) {
                refusals.send(link, epoch, reply.getRefusal(), bytes, () -> onReply.accept(reply));
            } else {
                onReply.accept(reply);
            }
        };
        if (LinkRequestAdmission.admit(link, bytes, log, limitCounters)) {
            log.append(channel, command.toBuilder().setLinkEpoch(epoch).build(), onAnswer);
        } else {
            onAnswer.accept(ReplyProto.newBuilder()
                    .setRefusal(LinkRequestAdmission.OVERLOADED)
                    .build());
        }
    }

    /** @param link null for a client of this node */
    void publish(PendingChannelPublication publication, @Nullable LinkAsSender link) {
        if (link == null) {
            log.publish(publication);
            return;
        }
        LinkPublication ofLink = new LinkPublication(publication, link, refusals);
        if (LinkRequestAdmission.admit(link, ofLink.pendingBytes(), log, limitCounters)) {
            log.publish(ofLink);
        } else {
            ofLink.onRefused(LinkRequestAdmission.OVERLOADED);
        }
    }
}
