package io.stanchion.gateway.core;

import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What connections and imports need to know about the streaming service of their account. Thread-safe; no call blocks. */
public interface StreamingAccessRules {
    /** For an account without streaming on this node. */
    StreamingAccessRules NONE = new StreamingAccessRules() {
        @Override
        public List<Subject> requests() {
            return List.of();
        }

        @Override
        public boolean isRequest(Subject subject) {
            return false;
        }

        @Override
        public boolean isAck(Subject subject) {
            return false;
        }

        @Override
        public boolean hasSession(Login login, String inboxPrefix) {
            return false;
        }

        @Override
        public boolean allowsDelivery(Permissions permissions, AuthorizedRecipient recipient) {
            return false;
        }

        @Override
        public boolean mayPublish(Permissions user, String channel) {
            return user.areAll();
        }

        @Override
        public boolean mayUseAll(Permissions user, Subject channels) {
            return user.areAll();
        }

        @Override
        public boolean maySubscribe(Permissions user, String channel, String queueGroup) {
            return user.areAll();
        }

        @Override
        public @Nullable Subject exclusiveSubject() {
            return null;
        }
    };

    /** The patterns of all subjects for which {@link #isRequest} is true. */
    List<Subject> requests();

    /** Whether clients send requests, publishes or acks to the service at this subject. */
    boolean isRequest(Subject subject);

    /** Whether subscribers send their acks to this subject. */
    boolean isAck(Subject subject);

    /** Whether this node knows a session of the user that has inboxes with this {@link InboxPrefix}. */
    boolean hasSession(Login login, String inboxPrefix);

    /** Whether a user with these permissions may still read the channel of a delivery. If not, this call closes the subscription. */
    boolean allowsDelivery(Permissions permissions, AuthorizedRecipient recipient);

    /** Whether a user may publish to this channel. JetStream asks before it lets a user write to the stream of a channel. */
    boolean mayPublish(Permissions user, String channel);

    /** The same for reading, in this queue group; empty for none. */
    boolean maySubscribe(Permissions user, String channel, String queueGroup);

    /** Whether the permissions of NATS Streaming alone let a user publish and subscribe to all channels that match this pattern. */
    boolean mayUseAll(Permissions user, Subject channels);

    /** The subject of connect requests, if no other streaming server may answer there; null for a partition. */
    @Nullable
    Subject exclusiveSubject();
}
