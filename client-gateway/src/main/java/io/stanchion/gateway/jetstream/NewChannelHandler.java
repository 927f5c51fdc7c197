package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.account.RequestInfoHeader;
import io.stanchion.gateway.core.trace.MessageTrace;
import io.stanchion.gateway.core.trace.TraceAware;
import io.stanchion.proto.ExposedNames;
import io.stanchion.proto.stream.StreamCommand;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Takes the publishes to exposed channels that this node does not know yet. Such a publish looks like any request, and its channel would
 * capture the subject for good. So a subject is left alone while it seems to have a responder. Thread-safe.
 */
record NewChannelHandler(PublishContext context) implements Subscriber, TraceAware {
    @Override
    public boolean deliver(Message message) {
        return deliver(message, null);
    }

    @Override
    public boolean deliver(Message message, @Nullable MessageTrace trace) {
        Subject subject = message.subject();
        Subject pattern = context.channelAccess().exposed().patternThatCreates(subject);
        if (pattern == null
                || RequestInfoHeader.isIn(message)
                || context.router().hasSubscriberWithin(subject, pattern)) {
            return false;
        }
        PublishingClient sender = Objects.requireNonNull(message.sender());
        StreamCommand.Builder command = StreamCommand.newBuilder()
                .setName(ExposedNames.streamOf(subject.toString()))
                .setCreateChannel(subject.toString())
                .setUser(sender.user())
                .setSource(sender.source());
        return context.channelAccess().exposed().mayBeChannel(command.getName())
                && new StreamPublishHandler(context, command).deliver(message, trace);
    }
}
