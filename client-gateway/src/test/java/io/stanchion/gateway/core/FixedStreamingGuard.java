package io.stanchion.gateway.core;

import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.List;

/** A streaming service with these requests, without sessions, that permits all deliveries but those of the channel "revoked". */
public record FixedStreamingGuard(List<Subject> requests, Subject exclusiveSubject) implements StreamingAccessRules {
    public FixedStreamingGuard(List<Subject> requests) {
        this(requests, null);
    }

    @Override
    public boolean isRequest(Subject subject) {
        return requests.stream().anyMatch(pattern -> pattern.matches(subject));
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
    public boolean mayPublish(Permissions user, String channel) {
        return NONE.mayPublish(user, channel);
    }

    @Override
    public boolean mayUseAll(Permissions user, Subject channels) {
        return user.areAll();
    }

    @Override
    public boolean maySubscribe(Permissions user, String channel, String queueGroup) {
        return NONE.maySubscribe(user, channel, queueGroup);
    }

    @Override
    public boolean allowsDelivery(Permissions permissions, AuthorizedRecipient recipient) {
        return !recipient.channel().equals("revoked");
    }
}
