package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.LinkSender;
import io.stanchion.gateway.service.Caller;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends the requests of clients to the log. A request that came through a link needs two things more. Thread-safe.
 *
 * <ul>
 *   <li>It carries the {@link LinkSender#epoch epoch} of its link. Only the first command of a request needs the epoch: if that command is applied,
 *       no other node works on the request.
 *   <li>It is refused if the log is saturated. A client would be paused, but a pause would stall all other clients behind the link, and the
 *       other server closes a link that does not read.
 * </ul>
 *
 * <p>Both methods must be called during the delivery of the request, on the same thread.
 */
final class RequestLog {
    /** A link may have this much in a saturated log. So a link with little traffic is not refused because of other publishers. */
    static final int ALLOWANCE_BYTES = 256 << 10;

    /** The heap that a queued request takes besides its payload. */
    static final int REQUEST_BYTES = 512;

    private static final Refusal OVERLOADED = Refusals.of(Refusal.Code.OVERLOADED);

    private final ReplicatedLog log;
    private final FencedRefusals refusals;

    RequestLog(ReplicatedLog log) {
        this.log = log;
        this.refusals = new FencedRefusals(log);
    }

    /** @param onReply not called if another node serves the caller's link by now */
    void append(Caller caller, String channel, CommandProto command, Consumer<ReplyProto> onReply) {
        LinkSender link = caller.link();
        if (link == null) {
            log.append(channel, command, onReply);
            return;
        }
        long epoch = link.epoch();
        int bytes = command.getSerializedSize() + REQUEST_BYTES;
        Consumer<ReplyProto> onAnswer = reply -> {
            link.addPendingBytes(-bytes);
            if (reply.hasRefusal()) {
                refusals.send(link, epoch, reply.getRefusal(), bytes, () -> onReply.accept(reply));
            } else {
                onReply.accept(reply);
            }
        };
        if (isAdmitted(link, bytes)) {
            log.append(channel, command.toBuilder().setLinkEpoch(epoch).build(), onAnswer);
        } else {
            onAnswer.accept(ReplyProto.newBuilder().setRefusal(OVERLOADED).build());
        }
    }

    /** @param link null for a client of this node */
    void publish(PendingPublication publication, @Nullable LinkSender link) {
        if (link == null) {
            log.publish(publication);
            return;
        }
        LinkPublication ofLink = new LinkPublication(publication, link, refusals);
        if (isAdmitted(link, ofLink.pendingBytes())) {
            log.publish(ofLink);
        } else {
            ofLink.onRefused(OVERLOADED);
        }
    }

    /** Counts the request in any case; its answer subtracts it again. */
    private boolean isAdmitted(LinkSender link, int bytes) {
        return link.addPendingBytes(bytes) - bytes < ALLOWANCE_BYTES || !log.isSaturated();
    }
}
