package io.stanchion.raftsm.command;

import io.stanchion.proto.command.ImportReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.delivery.state.PendingMessages;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.Consumer;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Subscription;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Applies commands one at a time to a machine of its own, and checks after each one what must always hold there.
 * {@link DeliveryChecker} checks what subscribers get.
 */
final class Oracle {
    private final MemoryStore store = new MemoryStore();
    private final MachineState state = store.restore();
    private final Map<String, Long> published = new TreeMap<>();

    /** Channels that the leader will check when they have been idle for too long. */
    private final TreeSet<String> watched = new TreeSet<>();

    /** The current epoch of each link, counted independently of the machine. */
    private final Map<String, Long> epochs = new TreeMap<>();

    private long lastEpoch;
    private long ledTerm;

    MachineState state() {
        return state;
    }

    /** An entry without a command. */
    void passTime(long term, long timeNanos) {
        state.advanceClock(term, timeNanos);
    }

    CommandResult apply(Command command, long term, long index, long timeNanos) {
        EntryMetadata context = new EntryMetadata(term, index, state.advanceClock(term, timeNanos));
        CommandResult outcome = command.apply(context, state);
        count(command, outcome.reply());
        checkFence(command, outcome.reply());
        if (command instanceof ExpireChannel fired) {
            watched.remove(fired.channel() + " " + fired.channelId());
        }
        outcome.effects().forEach(effect -> follow(effect, term));
        check(term);
        return outcome;
    }

    private void count(Command command, ReplyProto reply) {
        if (command instanceof ChannelAppend append) {
            int sent = append.publishers().stream()
                    .mapToInt(ChannelAppend.Publisher::count)
                    .sum();
            published.merge(append.channel(), (long) sent - reply.getAppend().getRefusedCount(), Long::sum);
        } else if (command instanceof DeadLetter deadLetter) {
            for (int i = 0; i < reply.getDeadLetters().getLettersCount(); i++) {
                if (reply.getDeadLetters().getLetters(i).getSequence() > 0) {
                    published.merge(deadLetter.letters().get(i).channel(), 1L, Long::sum);
                }
            }
        } else if (command instanceof ImportMessages restore
                && reply.hasRestore()
                && reply.getRestore().getOutcome() == ImportReply.Outcome.DONE) {
            long next = restore.deletedBefore() > 0
                    ? restore.deletedBefore()
                    : restore.firstSequence() + restore.timestamps().size();
            published.merge(restore.channel(), Math.max(0, next - 1), Math::max);
        }
    }

    private void checkFence(Command command, ReplyProto reply) {
        if (command instanceof AssignLinks assign) {
            boolean isCurrent = epochs.getOrDefault(assign.name(), 0L) == assign.replaces();
            require(isCurrent != reply.hasRefusal(), "an assignment replaces only the current one", assign);
            if (isCurrent) {
                epochs.put(assign.name(), ++lastEpoch);
            }
        } else if (command instanceof ChannelAppend append) {
            long outdated = append.publishers().stream()
                    .filter(publisher -> publisher.linkEpoch() != 0 && !epochs.containsValue(publisher.linkEpoch()))
                    .mapToInt(ChannelAppend.Publisher::count)
                    .sum();
            long fenced = reply.getAppend().getRefusedList().stream()
                    .filter(refused -> refused.getRefusal().getCode() == Refusal.Code.LINK_REASSIGNED)
                    .count();
            require(fenced == outdated, "exactly the messages of former serving nodes are fenced", append);
        }
    }

    private void follow(Effect effect, long term) {
        if (effect instanceof Effect.ChannelDeleted deleted) {
            published.remove(deleted.channel()); // a channel of this name begins anew
            require(state.channel(deleted.channel()) == null, "deleted, but there", deleted);
        } else if (effect instanceof Effect.ArmIdleTimer arm) {
            watched.add(arm.channel() + " " + arm.channelId());
        } else if (effect instanceof Effect.TermBegun) {
            ledTerm = term;
        }
    }

    private void check(long term) {
        for (Channel channel : state.channels()) {
            long last = published.getOrDefault(channel.name(), 0L);
            require(channel.last() == last, "last is not the number of published messages", channel.name());
            require(channel.first() <= last + 1 && channel.first() >= 1, "first is " + channel.first(), channel.name());
            checkLimits(channel);
            boolean isIdle = channel.limits().maxInactivityNanos() > 0
                    && channel.subscriptions().stream().noneMatch(Subscription::isOnline);
            require(
                    !isIdle || ledTerm != term || watched.contains(channel.name() + " " + channel.id()),
                    "nobody will ever delete it",
                    channel.name());
            channel.consumers().forEach(Oracle::check);
        }
    }

    private static void checkLimits(Channel channel) {
        long count = channel.last() - channel.first() + 1;
        long maxMessages = channel.limits().maxMessages();
        require(maxMessages == 0 || count <= maxMessages, "too many messages", channel.name());
        long maxBytes = channel.limits().maxBytes();
        require(maxBytes == 0 || count <= 1 || channel.bytes() <= maxBytes, "too many bytes", channel.name());
        require((channel.bytes() == 0) == (count == 0), "bytes without messages", channel.name());
    }

    private static void check(Consumer consumer) {
        List<Subscription> members = consumer.members();
        require(!members.isEmpty(), "a consumer without members", consumer.name());
        require(members.size() == 1 || consumer.isQueueGroup(), "too many members", consumer.name());
        long offline = members.stream().filter(member -> !member.isOnline()).count();
        boolean isLeft = consumer.offlineMember() != null;
        require(offline == (isLeft ? 1 : 0), "offline members", consumer.name());
        require(!isLeft || consumer.isDurable(), "a mortal consumer outlived its members", consumer.name());
        TreeSet<Long> pending = new TreeSet<>();
        for (Subscription holder : members) {
            for (PendingMessages.Range range : holder.pending().ranges()) {
                require(range.last() <= consumer.lastSent(), "pending but never sent", range);
                for (long i = range.first();
                        i <= range.last();
                        i++) { // not even the gaps of a range are pending elsewhere
                    require(pending.add(i), "pending twice", consumer.name());
                }
            }
        }
        SequenceRanges undelivered = consumer.undelivered();
        for (int i = 0; i < undelivered.ranges(); i++) {
            require(undelivered.last(i) <= consumer.lastSent(), "undelivered beyond the position", undelivered);
            require(
                    pending.subSet(undelivered.first(i), true, undelivered.last(i), true)
                            .isEmpty(),
                    "pending and undelivered",
                    undelivered);
        }
    }

    static void require(boolean holds, String what, Object where) {
        if (!holds) {
            throw new AssertionError(what + ": " + where);
        }
    }
}
