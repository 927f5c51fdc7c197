package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.command.AppendReply;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.RefusedRecord;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.EffectCollector;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.PublishFence;
import io.stanchion.raftsm.model.ServingNodeAssignments;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores a run of messages in a channel, which is created if necessary. Messages that must be refused are cut out of the run; the others
 * are stored. If no message is refused, the records are not read at all.
 */
record ChannelAppend(String channel, List<Publisher> publishers, ByteString records)
        implements Command, AppendLarge.Message {
    private static final Refusal UNKNOWN_PUBLISHER = Refusals.of(Refusal.Code.UNKNOWN_PUBLISHER);
    private static final Refusal LINK_REASSIGNED = Refusals.of(Refusal.Code.LINK_REASSIGNED);
    private static final Refusal OVERTAKEN = Refusals.of(Refusal.Code.OVERTAKEN);

    /**
     * @param connId if present it alone identifies the session
     * @param isAdmin an administrator needs no session
     * @param connectedNanos when its TCP connection was accepted; 0 if that is not known
     * @param instance see {@link PublishFence}
     * @param linkEpoch see {@link ServingNodeAssignments#admits}
     */
    record Publisher(
            ByteString connId,
            String clientId,
            int count,
            boolean isAdmin,
            Login login,
            long connectedNanos,
            int instance,
            long linkEpoch) {
        /** Returns null for an administrator, and if the publisher has no session that its user may act for. */
        private @Nullable ClientSession session(MachineState state) {
            if (isAdmin) {
                return null;
            }
            ClientSession session = connId.isEmpty() ? state.session(clientId) : state.session(connId, login);
            return session != null && login.mayActFor(session.login()) ? session : null;
        }
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Channel target = state.settings().serves(channel) ? state.channel(channel) : null;
        EffectCollector out = state.effectCollector(context.term(), context.timeNanos());
        AppendReply.Builder refused = AppendReply.newBuilder();
        int stored = 0;
        int index = 0;
        for (Publisher publisher : publishers) {
            ClientSession session = publisher.session(state);
            Refusal why =
                    checkPublisher(publisher, session, target != null && !target.isView(), state, context.timeNanos());
            if (why == null && target == null) {
                target = state.openChannel(channel, creator(session), context.index(), out);
            }
            if (why == null) {
                stored += publisher.count();
            } else {
                refuse(refused, index, publisher.count(), why);
            }
            index += publisher.count();
        }
        if (target != null && stored > 0) {
            ByteString accepted = stored == index ? records : without(refused);
            if (target.isView()) {
                addRefusals(refused, index, state.bridge().append(target, stored, accepted, out));
            } else {
                target.append(stored, accepted, out);
            }
        }
        return refused.getRefusedCount() == 0
                ? CommandResult.of(out)
                : CommandResult.of(ReplyProto.newBuilder().setAppend(refused).build(), out);
    }

    @Override
    public Command with(ByteString other) {
        return new ChannelAppend(channel, publishers, other);
    }

    @Override
    public BudgetOwner owner(MachineState state) {
        return creator(publishers.get(0).session(state));
    }

    /** Returns why the messages of a publisher are refused, or null. The fence comes last, so that only a stored message moves it. */
    private @Nullable Refusal checkPublisher(
            Publisher publisher, @Nullable ClientSession session, boolean isOpen, MachineState state, long nowNanos) {
        if (!state.linkAssignments().admits(publisher.linkEpoch())) {
            return LINK_REASSIGNED; // first, because any other refusal would be sent to the client
        }
        if (session == null && !publisher.isAdmin()) {
            return UNKNOWN_PUBLISHER;
        }
        Refusal ofChannel = isOpen ? null : state.channelRefusal(channel, creator(session));
        if (ofChannel != null || session == null) {
            return ofChannel;
        }
        return session.tryPassFence(publisher.connectedNanos(), publisher.instance(), nowNanos) ? null : OVERTAKEN;
    }

    private BudgetOwner creator(@Nullable ClientSession session) {
        return session == null ? BudgetOwner.adminOf(channel) : session.ownerIn(channel);
    }

    private static void refuse(AppendReply.Builder refused, int first, int count, Refusal why) {
        for (int i = first; i < first + count; i++) {
            refused.addRefused(RefusedRecord.newBuilder().setIndex(i).setRefusal(why));
        }
    }

    /** @param ofStream by the index among the records that were not refused before */
    private static void addRefusals(AppendReply.Builder refused, int count, SortedMap<Integer, Refusal> ofStream) {
        Deque<RefusedRecord> earlier = new ArrayDeque<>(refused.getRefusedList());
        refused.clearRefused();
        int passed = 0;
        for (int i = 0; i < count; i++) {
            Refusal why = !earlier.isEmpty() && earlier.element().getIndex() == i
                    ? earlier.remove().getRefusal()
                    : ofStream.get(passed++);
            if (why != null) {
                refuse(refused, i, 1, why);
            }
        }
    }

    private ByteString without(AppendReply.Builder refused) {
        List<ByteString> accepted = new ArrayList<>();
        RunRecordCursor walk = new RunRecordCursor(records);
        int index = 0;
        for (RefusedRecord refusal : refused.getRefusedList()) {
            accepted.add(next(walk, refusal.getIndex() - index));
            next(walk, 1);
            index = refusal.getIndex() + 1;
        }
        accepted.add(records.substring(walk.end()));
        return ByteString.copyFrom(accepted);
    }

    private ByteString next(RunRecordCursor walk, int count) {
        int begin = walk.end();
        if (!walk.skip(count)) {
            throw new IllegalStateException("fewer records than publishers announced, in a run for " + channel);
        }
        return records.substring(begin, walk.end());
    }
}
