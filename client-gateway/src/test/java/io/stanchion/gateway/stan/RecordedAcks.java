package io.stanchion.gateway.stan;

import io.stanchion.gateway.service.AckSink;
import io.stanchion.proto.command.AckProto;
import java.util.ArrayList;
import java.util.List;

/** Records what the service tells the leader about its subscribers. */
final class RecordedAcks implements AckSink {
    final List<String> acks = new ArrayList<>();

    /** Ack inboxes of subscriptions whose clients have their answer. */
    final List<String> answered = new ArrayList<>();

    AckProto unrecorded = AckProto.getDefaultInstance();

    @Override
    public void onSubscribeAnswered(String ackInbox) {
        answered.add(ackInbox);
    }

    @Override
    public void ack(String ackInbox, long sequence, String user) {
        acks.add(ackInbox + " " + sequence);
    }

    @Override
    public AckProto uncommitted(String ackInbox) {
        return unrecorded;
    }

    @Override
    public List<AckProto> uncommitted(int subscriptionsMax) {
        return unrecorded.getRangesCount() == 0 ? List.of() : List.of(unrecorded);
    }
}
