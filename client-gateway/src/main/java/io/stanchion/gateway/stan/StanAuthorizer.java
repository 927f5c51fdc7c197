package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.ChannelPermissions;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.service.JetStreamChannelView;
import org.jspecify.annotations.Nullable;

/**
 * Decides which channels and client IDs a user may use. Without channel permissions, the subjects of the requests decide, as in
 * nats-streaming-server. The state machine decides who owns a session.
 *
 * <p>A channel that JetStream shares is subject to some permissions of JetStream as well.
 */
final class StanAuthorizer {
    private static final Subject EVERYTHING = Subject.of(">");

    private final String publishes;
    private final Subject subscribes;
    private final DeadLetterOrigins deadLetters;
    private final JetStreamChannelView exposed;

    StanAuthorizer(StanSubjects subjects, DeadLetterOrigins deadLetters, JetStreamChannelView exposed) {
        this.exposed = exposed;
        this.publishes = subjects.publishes() + ".";
        this.subscribes = Subject.of(subjects.subscribes());
        this.deadLetters = deadLetters;
    }

    /** Requests through an external NATS server have no sender. That server has applied its permissions. */
    static Permissions of(Message request) {
        PublishingClient sender = request.sender();
        return sender == null ? Permissions.ALL : sender.permissions();
    }

    /** See {@link PublishingClient#reserve}. */
    static void reserve(Message request, String inbox) {
        PublishingClient sender = request.sender();
        if (sender != null && !inbox.isEmpty()) {
            sender.reserve(Subject.of(inbox));
        }
    }

    /** @param channel from the payload, which need not be the channel in the subject of the request */
    boolean mayPublish(Permissions user, String channel) {
        return user.areAll() || (mayPublishInStreaming(user, channel) && mayPublishInJetStream(user, channel));
    }

    private boolean mayPublishInJetStream(Permissions user, String channel) {
        if (deniesOriginOf(user.publish(), channel)) {
            return false;
        } else if (!exposed.isExposed(channel)) {
            return true;
        }
        Subject subject = Subject.of(channel);
        return exposed.viewedStream(channel) == null
                ? !deniesByName(user.publish(), subject)
                : user.publish().permits(subject);
    }

    private boolean mayPublishInStreaming(Permissions user, String channel) {
        ChannelPermissions channels = user.channels();
        if (channels == null) {
            return authorize(user.publish(), publishes, channel, null);
        }
        return authorize(channels.publish(), "", channel, null);
    }

    /** @param queueGroup empty for none */
    boolean maySubscribe(Permissions user, String channel, String queueGroup) {
        return user.areAll()
                || (maySubscribeInStreaming(user, channel, queueGroup) && mayReadInJetStream(user, channel));
    }

    /** An exposed channel stores the messages of its subject. A subscription to a view is like a consumer with that filter. */
    private boolean mayReadInJetStream(Permissions user, String channel) {
        if (deniesOriginOf(user.subscribe(), channel)) {
            return false;
        } else if (!exposed.isExposed(channel)) {
            return true;
        }
        String stream = exposed.viewedStream(channel);
        return !deniesByName(user.subscribe(), Subject.of(channel))
                && (stream == null
                        || user.publish().permits(Subject.of("$JS.API.CONSUMER.CREATE." + stream + ".*." + channel)));
    }

    /** Whether the dead letters in this channel can be copies of messages whose subject is denied. */
    private boolean deniesOriginOf(SubjectRules rules, String channel) {
        return !rules.deny().isEmpty()
                && deadLetters.of(channel).stream()
                        .flatMap(origin -> exposed.exposedWithin(Subject.of(origin)).stream())
                        .anyMatch(origin -> deniesByName(rules, origin));
    }

    /** A denial of all subjects only says that the user has no use for plain NATS. */
    private static boolean deniesByName(SubjectRules rules, Subject subject) {
        for (SubjectRules.Entry entry : rules.deny()) {
            if (!entry.pattern().equals(EVERYTHING)
                    && (subject.isLiteral()
                            ? entry.pattern().matches(subject)
                            : entry.pattern().intersect(subject) != null)) {
                return true;
            }
        }
        return false;
    }

    private boolean maySubscribeInStreaming(Permissions user, String channel, String queueGroup) {
        ChannelPermissions channels = user.channels();
        if (channels == null) {
            return user.publish().permits(subscribes);
        }
        return authorize(channels.subscribe(), "", channel, queueGroup.isEmpty() ? null : Subject.of(queueGroup));
    }

    /**
     * The denial of a channel also covers the channels that receive its dead letters. A letter is a copy of a message, and a resend can deliver
     * a forged one.
     *
     * @param prefix what precedes the name of a channel in these rules
     */
    private boolean authorize(SubjectRules rules, String prefix, String channel, @Nullable Subject group) {
        return rules.permits(Subject.of(prefix + channel), group)
                && (rules.deny().isEmpty()
                        || deadLetters.of(channel).stream()
                                .noneMatch(origin -> rules.deniesAnyOf(Subject.of(prefix + origin), group)));
    }

    boolean mayUseAll(Permissions user, Subject pattern) {
        ChannelPermissions channels = user.channels();
        return channels == null
                ? permitsAll(user.publish(), Subject.of(publishes + pattern))
                        && user.publish().permits(subscribes)
                : permitsAll(channels.publish(), pattern) && permitsAll(channels.subscribe(), pattern);
    }

    private static boolean permitsAll(SubjectRules rules, Subject pattern) {
        return rules.permits(pattern) && !rules.deniesAnyOf(pattern, null);
    }

    static boolean mayUse(Permissions user, String clientId) {
        ChannelPermissions channels = user.channels();
        // No client has a longer ID, and each hyphen in it would cost time.
        return channels == null || (clientId.length() <= ChannelNames.LENGTH_MAX && channels.allowsClientId(clientId));
    }

    /** Whether the user may replace a dead session and resume the durables of another user. A program needs that when it restarts with a new login. */
    static boolean mayTakeOver(Permissions user, String clientId) {
        ChannelPermissions channels = user.channels();
        return channels != null && channels.assignClientId(clientId);
    }
}
