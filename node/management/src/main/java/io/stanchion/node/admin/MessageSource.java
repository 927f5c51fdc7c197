package io.stanchion.node.admin;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.raftsm.model.FilterMatches;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.store.MessageReader;

/** Which messages a channel or a stream has. Each call takes a short time. */
sealed interface MessageSource {
    long id();

    long first();

    long last();

    /** The first messages in {@code from..to}. The result may cover only the beginning of the range, but at least one sequence. */
    FilterMatches matches(long from, long to, int messagesMax);

    /** The first sequence with this timestamp or a later one; after the last sequence if there is none. */
    long firstSince(long timestampNanos);

    record OfStream(StoredStream stream, SubjectFilter filter, JetStreamView view) implements MessageSource {
        @Override
        public long id() {
            return stream.id();
        }

        @Override
        public long first() {
            return stream.state().getFirstSeq();
        }

        @Override
        public long last() {
            return stream.state().getLastSeq();
        }

        @Override
        public FilterMatches matches(long from, long to, int messagesMax) {
            return view.matches(id(), filter, from, to, messagesMax);
        }

        @Override
        public long firstSince(long timestampNanos) {
            return view.firstSince(id(), timestampNanos);
        }
    }

    record OfChannel(ChannelStatus channel, MessageReader reader) implements MessageSource {
        @Override
        public long id() {
            return channel.id();
        }

        @Override
        public long first() {
            return channel.first();
        }

        @Override
        public long last() {
            return channel.last();
        }

        @Override
        public FilterMatches matches(long from, long to, int messagesMax) {
            long until = Math.min(to, channel.deleted().nextAbsent(from) + messagesMax - 1);
            return new FilterMatches(channel.deleted().complement(from, until), until);
        }

        @Override
        public long firstSince(long timestampNanos) {
            return channel.clockSteps().firstSince(first(), last(), timestampNanos, this::search);
        }

        private long search(long from, long to, long timestampNanos) {
            long low = from;
            long high = to + 1;
            while (low < high) {
                long middle = low + (high - low) / 2;
                long stored = channel.deleted().nextAbsent(middle);
                if (stored <= to && reader.timestampOf(id(), stored) < timestampNanos) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return channel.deleted().nextAbsent(low);
        }
    }
}
