package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.ChannelPermissions;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.service.JetStreamChannelView;
import io.stanchion.proto.ExposedNames;
import io.stanchion.proto.Login;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import java.util.function.Predicate;

/**
 * Keeps JetStream from being a way around the permissions of NATS Streaming. On the stream of a channel, a user may do only what the channel's
 * permissions allow too. As in NATS Streaming, a client of another account may do nothing. Thread-safe.
 *
 * @param router of the account
 */
record ChannelAuthorizer(Router router, JetStreamChannelView exposed) {
    private static final Subject EVERYTHING = Subject.of(">");

    boolean mayPublish(Permissions user, String stream) {
        return isAllowed(user, stream, channel -> router.streaming().mayPublish(user, channel));
    }

    boolean mayRead(Permissions user, String stream) {
        return isAllowed(user, stream, channel -> router.streaming().maySubscribe(user, channel, ""));
    }

    /** Whether a user may change the limits of a stream, or delete it or its messages. */
    boolean mayManage(Permissions user, String stream) {
        return isAllowed(user, stream, channel -> mayManageChannel(user, channel));
    }

    /**
     * A stream with the subject of an exposed channel is that channel, or gets its messages as soon as a client uses it. So a user who gives a
     * stream such a subject can read and write the channel.
     */
    boolean mayConfigure(Permissions user, StreamConfig config) {
        return user.areAll()
                || config.getSubjectsList().stream().allMatch(subject -> mayTake(user, config.getName(), subject));
    }

    /**
     * Whether a valid stream could read or write a channel, or publish to the inboxes of streaming clients. Any origin counts if the account
     * exposes channels, because the origin can get views later.
     */
    boolean canAffectStreaming(StreamConfig config) {
        if (config.hasRepublish()) {
            Subject target = StreamSubjectTransform.of(
                            config.getRepublish().getSrc(),
                            config.getRepublish().getDest())
                    .target();
            if (target.intersect(SubjectAuthorizer.INBOXES) != null || includesExposed(target)) {
                return true;
            }
        }
        return exposed.mayBeChannel(config.getName())
                || StreamSources.of(config).stream().anyMatch(ChannelAuthorizer::hasInternalDeliverSubject)
                || ((config.hasMirror() || config.getSourcesCount() > 0) && includesExposed(EVERYTHING))
                || config.getSubjectsList().stream().map(Subject::of).anyMatch(this::includesExposed);
    }

    private static boolean hasInternalDeliverSubject(StreamSource source) {
        String prefix = source.hasConsumer()
                ? source.getConsumer().getDeliverSubject()
                : source.getExternal().getDeliver();
        return !prefix.isEmpty() && SubjectAuthorizer.isInternal(Subject.of(prefix + "."));
    }

    private boolean includesExposed(Subject pattern) {
        return !exposed.exposedWithin(pattern).isEmpty();
    }

    private boolean mayTake(Permissions user, String stream, String subject) {
        boolean isChannel =
                exposed.isExposed(subject) && ExposedNames.streamOf(subject).equals(stream);
        return isChannel
                ? mayManageChannel(user, subject)
                : exposed.exposedWithin(Subject.of(subject)).stream()
                        .allMatch(channels -> router.streaming().mayUseAll(user, channels));
    }

    /** A schedule reads and writes other subjects of its stream, which may be channels. */
    boolean mayNameInSchedule(Permissions user, String subject) {
        return user.areAll() || !exposed.isExposed(subject) || mayManageChannel(user, subject);
    }

    private boolean mayManageChannel(Permissions user, String channel) {
        return router.streaming().mayPublish(user, channel)
                && router.streaming().maySubscribe(user, channel, "");
    }

    /** @param consumer empty if the server will generate the name */
    boolean mayConsume(Permissions user, String stream, String consumer) {
        return isAllowed(user, stream, channel -> {
            ExposedNames.Durable durable = ExposedNames.durableOf(consumer);
            if (durable == null) {
                return router.streaming().maySubscribe(user, channel, "");
            }
            ChannelPermissions channels = user.channels();
            return router.streaming().maySubscribe(user, channel, durable.queueGroup())
                    && (channels == null
                            || durable.clientId().isEmpty()
                            || channels.allowsClientId(durable.clientId()));
        });
    }

    /** The field {@code restricted_user} of a request for this consumer. Only the replicated state knows who owns a durable. */
    static String restrictedUser(Login login, Permissions user, String consumer) {
        ExposedNames.Durable durable = login.isRestricted() ? ExposedNames.durableOf(consumer) : null;
        ChannelPermissions channels = user.channels();
        return durable == null || (channels != null && channels.assignClientId(durable.clientId())) ? "" : login.user();
    }

    private boolean isAllowed(Permissions user, String stream, Predicate<String> isChannelAllowed) {
        if (user.areAll() || !exposed.mayBeChannel(stream)) {
            return true;
        }
        String channel = exposed.channelOf(stream);
        return channel != null && isChannelAllowed.test(channel);
    }
}
