package io.stanchion.gateway.service;

import io.stanchion.gateway.core.Subject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What JetStream has made of the channels of one account, as far as this node knows. Names are without the account. Thread-safe. */
public interface JetStreamChannelView {
    /** For a node without JetStream. */
    JetStreamChannelView NONE = new JetStreamChannelView() {
        @Override
        public boolean isExposed(String channel) {
            return false;
        }

        @Override
        public List<Subject> exposedWithin(Subject pattern) {
            return List.of();
        }

        @Override
        public @Nullable String viewedStream(String channel) {
            return null;
        }

        @Override
        public @Nullable Subject patternThatCreates(Subject channel) {
            return null;
        }

        @Override
        public boolean mayBeChannel(String stream) {
            return false;
        }

        @Override
        public @Nullable String channelOf(String stream) {
            return null;
        }
    };

    /** Whether JetStream can use this channel, or could once it exists. */
    boolean isExposed(String channel);

    /** The patterns of those channels that match this pattern, and that {@code jetstream.expose} includes. */
    List<Subject> exposedWithin(Subject pattern);

    /** The stream of JetStream that has the messages of this channel; null unless the channel is a view, or would be one. */
    @Nullable
    String viewedStream(String channel);

    /** Whether the stream of this name is a channel. A replica can be behind, so an unknown stream counts if it could be one. */
    boolean mayBeChannel(String stream);

    /** The channel of a stream that {@link #mayBeChannel}; null if its name does not tell. */
    @Nullable
    String channelOf(String stream);

    /** The pattern in {@code jetstream.expose} that lets a publish of JetStream create this channel; null if there is none. */
    @Nullable
    Subject patternThatCreates(Subject channel);
}
