package io.stanchion.raftsm.model;

import io.stanchion.raftsm.model.row.Digest;
import io.stanchion.raftsm.model.row.Fingerprint;
import io.stanchion.raftsm.model.row.RollingDigest;
import io.stanchion.raftsm.model.row.StoredRow;
import java.util.ArrayList;
import java.util.List;

/** Lists all rows of a machine. Owned by the apply thread. */
final class StateRows {
    private StateRows() {}

    static List<StoredRow> of(MachineState state) {
        state.changeLog().index().commit();
        List<StoredRow> all = new ArrayList<>();
        all.add(state.header());
        state.channels().forEach(channel -> addChannel(channel, all));
        state.streams().ownChannels().forEach(channel -> addChannel(channel, all));
        state.subscriptions().jetStreamMembers().forEach(member -> all.addAll(member.rows()));
        all.addAll(state.sessionTable().all());
        all.addAll(state.producerStates());
        all.addAll(state.largeMessages().all());
        return all;
    }

    private static void addChannel(Channel channel, List<StoredRow> all) {
        all.add(channel);
        all.addAll(channel.subscriptions());
        channel.subscriptions().forEach(member -> all.addAll(member.pendingBlocks()));
        channel.consumers().stream().filter(StoredRow::hasRow).forEach(all::add);
    }

    static Digest digestOf(MachineState state) {
        RollingDigest all = new RollingDigest(new Fingerprint());
        of(state).forEach(part -> all.replace(part.comparableRow(), 0));
        return new Digest(Digest.VERSION, state.header().digestsSince, all.tables());
    }
}
