package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.connection.StreamingTrafficFilter;
import io.stanchion.gateway.core.AccountHashes;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import io.stanchion.gateway.core.router.SubjectMatch;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What may cross a link to a hub: the deny lists of the remote, and the permissions that the hub has told. A hub closes a link that exceeds its
 * permissions, so one client of ours would otherwise disconnect all others. Thread-safe.
 */
final class DialledLeafRules implements LeafRules {
    private final Login subscriberLogin;
    private final Permissions permissions;
    private final SubjectRules imports;
    private final SubjectRules exports;
    private final StreamingTrafficFilter privacy;

    /**
     * @param hubImports what the hub lets this node subscribe to
     * @param hubExports what the hub lets this node publish
     */
    DialledLeafRules(
            Account account,
            LeafRemoteConfig remote,
            String hubAccount,
            SubjectRules hubImports,
            SubjectRules hubExports) {
        // Nodes with different logins can reach different accounts at the same addresses.
        this.subscriberLogin = Login.ofRemote(remote.id(), LinkIdentity.printable(hubAccount));
        List<Subject> denyImports = AccountHashes.expandLeaf(remote.denyImports(), account.name(), hubAccount);
        List<Subject> denyExports = AccountHashes.expandLeaf(remote.denyExports(), account.name(), hubAccount);
        this.permissions = new Permissions(
                LeafSubjectPermissions.narrowed(SubjectRules.ALL, denyImports),
                LeafSubjectPermissions.narrowed(SubjectRules.ALL, denyExports),
                0,
                0);
        this.imports = LeafSubjectPermissions.narrowed(withoutGroupAllowances(hubImports), denyImports);
        this.exports = LeafSubjectPermissions.narrowed(hubExports, denyExports);
        this.privacy = new StreamingTrafficFilter(Login.ANONYMOUS, Permissions.ALL, account.router());
    }

    /** A nats-server does not honour such entries for a link, and closes the link for interest that relies on one. */
    private static SubjectRules withoutGroupAllowances(SubjectRules rules) {
        List<SubjectRules.Entry> allow = rules.allow();
        return allow == null
                ? rules
                : new SubjectRules(
                        allow.stream().filter(entry -> entry.group() == null).toList(), rules.deny());
    }

    @Override
    public Login subscriberLogin() {
        return subscriberLogin;
    }

    @Override
    public Login login() {
        return Login.ANONYMOUS;
    }

    @Override
    public Permissions permissions() {
        return permissions;
    }

    @Override
    public boolean announces(Subject pattern, @Nullable Subject group) {
        return LeafSubjectPermissions.permitsInterest(imports, pattern, group);
    }

    /** Whether some messages of the hub may not cross this link. */
    boolean limitsImports() {
        return !imports.equals(SubjectRules.ALL);
    }

    /** Whether interest of the hub counts. The hub does not know {@code deny_exports}, so it also announces other interest. */
    boolean takesInterest(Subject pattern) {
        return LeafSubjectPermissions.isProtocolInterest(pattern)
                || LeafSubjectPermissions.permitsInterest(exports, pattern, null);
    }

    @Override
    public boolean hidesOtherLinks(Subject pattern) {
        return false;
    }

    @Override
    public boolean sends(Message message) {
        Subject subject = RoutedReplyPrefix.strip(message.subject());
        return exports.permits(subject) && (privacy.allows(message, subject) || isForThisRemote(message));
    }

    /** As in nats-server, {@code deny_imports} does not limit what is sent to the hub that has named the subject. The list may have changed since. */
    private boolean isForThisRemote(Message message) {
        AuthorizedRecipient recipient = message.recipient();
        return recipient != null
                && recipient.login().isOfRemote()
                && privacy.router().resolve(recipient).includes(subscriberLogin);
    }

    @Override
    public boolean takesMessage(SubjectMatch match) {
        return !permissions.publish().denies(match.subject(), null);
    }
}
