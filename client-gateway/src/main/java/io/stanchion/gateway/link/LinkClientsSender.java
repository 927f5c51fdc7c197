package io.stanchion.gateway.link;

import io.stanchion.gateway.core.ChannelPermissions;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.security.AddressLimitKey;
import io.stanchion.proto.Login;
import java.util.Objects;

/** All clients behind a link, in one account, as one sender. Immutable. */
final class LinkClientsSender implements LinkAsSender {
    private final LinkServingState link;
    private final LinkServingState.Attachment attachment;
    private final Login login;
    private final Permissions permissions;
    private final int serverKey;

    LinkClientsSender(
            LinkServingState link, LinkServingState.Attachment attachment, Login login, Permissions permissions) {
        this.link = link;
        this.attachment = attachment;
        this.login = login;
        this.permissions = link.hasUser() || permissions.areAll() ? permissions : withChannels(permissions);
        this.serverKey = Objects.hash(attachment.key, link.serverName());
    }

    /** A link without a user has lists of subjects only. What they deny as a subject, they also deny as a channel. */
    private static Permissions withChannels(Permissions subjects) {
        ChannelPermissions channels = new ChannelPermissions(
                new SubjectRules(null, subjects.publish().deny()),
                new SubjectRules(null, subjects.subscribe().deny()),
                SubjectRules.ALL);
        return new Permissions(subjects.publish(), subjects.subscribe(), 0, 0, channels);
    }

    @Override
    public String user() {
        return login.user();
    }

    @Override
    public Login login() {
        return login;
    }

    @Override
    public Login subscriberLogin() {
        return attachment.accountLink.login();
    }

    @Override
    public long source() {
        return AddressLimitKey.of(link.link().ip()) ^ login.user().hashCode();
    }

    @Override
    public Permissions permissions() {
        return permissions;
    }

    /** The subscriptions are at another server, whose own clients can publish to them in any case. */
    @Override
    public void reserve(Subject inbox) {}

    @Override
    public String describe(boolean detailed) {
        LinkJson json =
                new LinkJson().put("acc", attachment.accountLink.account().name());
        if (detailed) {
            json.put("host", link.link().ip())
                    .put("id", link.link().id())
                    .putIfSet("user", login.user())
                    .putIfSet("name", link.serverName())
                    .put("kind", "Leafnode"); // other links do not reach imports
        }
        return json.encode();
    }

    @Override
    public PublishOrderBarrier publishOrder() {
        return link.publishOrder();
    }

    @Override
    public long epoch() {
        return attachment.epoch();
    }

    @Override
    public boolean mayBeReplaced() {
        return link.mayBeReplaced();
    }

    @Override
    public int serverKey() {
        return serverKey;
    }

    @Override
    public long addPendingBytes(long bytes) {
        return link.addPendingBytes(bytes);
    }

    @Override
    public long addRefusalBytes(long bytes) {
        return link.addRefusalBytes(bytes);
    }

    @Override
    public void afterRoundTrip(Runnable task) {
        link.afterRoundTrip(task);
    }
}
