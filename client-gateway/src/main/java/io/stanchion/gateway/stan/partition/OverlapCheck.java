package io.stanchion.gateway.stan.partition;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.NoResponders;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.stan.StanSubjects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other servers with the same cluster ID whether they own one of some channels. Nobody knows how many there are, so silence for a
 * second means no. Replies go to a random subject below {@link StanSubjects#partitions}: a forged reply needs the right to subscribe to the
 * subjects of the servers. Thread-safe.
 */
public final class OverlapCheck {
    private static final long ROUND_MILLIS = 250;
    private static final int ROUNDS = 4;

    private final StanSubjects subjects;
    private final MessageBus bus;
    private final Timers timers;
    private final String serverId;

    public OverlapCheck(StanSubjects subjects, MessageBus bus, Timers timers, String serverId) {
        this.subjects = subjects;
        this.bus = bus;
        this.timers = timers;
        this.serverId = serverId;
    }

    /**
     * Checks channels before they are served. The list is sent several times, because a partition may be electing its leader. Does not
     * complete while the bus is disconnected.
     *
     * <p>A server that is not partitioned ignores the list. It is found by an empty publish to one of the channels, which every server refuses.
     *
     * @param channels not empty
     * @param patienceMillis the longest wait for a server that subscribes to that publish and does not answer
     */
    public CompletableFuture<Optional<PartitionOverlap>> claim(PartitionPatterns channels, long patienceMillis) {
        Claim claim = new Claim(channels, (int) (patienceMillis / ROUND_MILLIS));
        claim.nextRound();
        return claim.replies.result;
    }

    /** Checks channels that are served already. */
    public CompletableFuture<Optional<PartitionOverlap>> announce(PartitionPatterns channels) {
        CheckReplies replies = new CheckReplies();
        OverlapCheckMessage.requests(serverId, channels, true, bus.payloadMaxBytes())
                .forEach(replies::request);
        timers.schedule(ROUNDS * ROUND_MILLIS, () -> replies.end(null));
        return replies.result;
    }

    /** The inbox of one check. The first overlap ends the check. */
    private final class CheckReplies {
        private final String prefix = subjects.partitions() + ".reply." + UUID.randomUUID() + ".";
        private final Subject listInbox = Subject.of(prefix + "list");
        private final Subject publishInbox = Subject.of(prefix + "publish");
        private final CompletableFuture<Optional<PartitionOverlap>> result = new CompletableFuture<>();
        private volatile boolean isPublishUnheard;
        private volatile boolean isPublishAnswered;

        CheckReplies() {
            SubscriptionHandle interest =
                    bus.subscribe(Subject.of(prefix + "*"), null, SubscriptionScope.CLUSTER, this::onReply);
            var unused = result.thenRun(interest::close);
        }

        void request(OverlapCheckMessage request) {
            send(subjects.partitions(), listInbox, request.toByteArray());
        }

        void publishNothing(String channel) {
            isPublishUnheard = false;
            if (!send(subjects.publishes() + "." + channel, publishInbox, new byte[0])) {
                isPublishUnheard = true;
            }
        }

        private boolean send(String subject, Subject reply, byte[] payload) {
            return bus.publish(new Message(Subject.of(subject), reply, 0, Unpooled.wrappedBuffer(payload)));
        }

        private boolean onReply(Message message) {
            if (message.subject().equals(listInbox)) {
                OverlapCheckMessage reply = OverlapCheckMessage.parse(message);
                if (reply != null && !reply.data().isEmpty()) {
                    end(new PartitionOverlap(reply.data().toStringUtf8(), reply.serverId()));
                }
            } else if (NoResponders.isStatusOf(message)) {
                isPublishUnheard = true;
            } else {
                isPublishAnswered = true;
            }
            return true;
        }

        void end(@Nullable PartitionOverlap overlap) {
            result.complete(Optional.ofNullable(overlap));
        }
    }

    /** Used by one thread at a time. */
    private final class Claim {
        private final CheckReplies replies = new CheckReplies();
        private final PartitionPatterns channels;
        private final String probed;
        private final int roundsMax;
        private int rounds;

        /** A partition answers the list, too, and that answer names the server. So it gets some time. */
        private int roundsSincePublishAnswer;

        Claim(PartitionPatterns channels, int roundsMax) {
            this.channels = channels;
            this.probed = channels.patterns().get(0).toString();
            this.roundsMax = roundsMax;
        }

        void nextRound() {
            if (replies.result.isDone()) {
                return;
            }
            if (!bus.isConnected()) {
                rounds = 0;
            } else if (isOver()) {
                replies.end(replies.isPublishAnswered ? new PartitionOverlap(probed, "") : null);
                return;
            } else {
                ask();
            }
            timers.schedule(ROUND_MILLIS, this::nextRound);
        }

        private boolean isOver() {
            return replies.isPublishAnswered
                    ? roundsSincePublishAnswer++ >= ROUNDS
                    : rounds >= ROUNDS && (replies.isPublishUnheard || rounds >= roundsMax);
        }

        private void ask() {
            OverlapCheckMessage.requests(serverId, channels, false, bus.payloadMaxBytes())
                    .forEach(replies::request);
            if (rounds++ == 0) {
                replies.publishNothing(probed.replaceAll("[*>]", Nuid.next()));
            }
        }
    }
}
