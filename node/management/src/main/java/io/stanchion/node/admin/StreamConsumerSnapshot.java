package io.stanchion.node.admin;

import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerInfo;
import java.util.Comparator;
import java.util.List;

/** A consumer of JetStream at one moment, as the leader has reported it. */
public record StreamConsumerSnapshot(StoredStream stream, ConsumerInfo info) {
    static final Comparator<StreamConsumerSnapshot> BY_NAME = Comparator.comparing(
                    StreamConsumerSnapshot::stream, StoredStream.BY_NAME)
            .thenComparing(StreamConsumerSnapshot::name);

    public String name() {
        return info.getName();
    }

    public boolean isDurable() {
        return !config().getDurableName().isEmpty();
    }

    ConsumerConfig config() {
        return info.getConfig();
    }

    boolean isPush() {
        return !config().getDeliverSubject().isEmpty();
    }

    /** Empty for all subjects. */
    List<String> filters() {
        String only = config().getFilterSubject();
        return only.isEmpty() ? config().getFilterSubjectsList() : List.of(only);
    }

    /** The stored messages that it has not acknowledged. */
    long lag() {
        return info.getNumPending() + info.getNumAckPending();
    }

    /** No message before this sequence counts towards the lag. */
    long lagFrom() {
        boolean hasGaps = info.getNumAckPending() + info.getActivity().getLookAheadMessages() > 0;
        return 1 + (hasGaps ? info.getAckFloor() : info.getDelivered()).getStreamSeq();
    }
}
