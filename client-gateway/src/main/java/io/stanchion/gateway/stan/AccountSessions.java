package io.stanchion.gateway.stan;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.QualifiedName;

/**
 * The sessions of one account, under the client IDs that the clients know.
 *
 * @param account empty for the home account
 */
record AccountSessions(String account, SessionView all) implements SessionView {
    @Override
    public Health health(ByteString connId, Login login) {
        return all.health(AccountScopedLog.fullConnId(account, connId), login);
    }

    @Override
    public long numberOf(String clientId) {
        return all.numberOf(fullName(clientId));
    }

    @Override
    public long lastAppliedNumber() {
        return all.lastAppliedNumber();
    }

    @Override
    public boolean hasInboxes(QualifiedName user, String prefix) {
        return all.hasInboxes(user, prefix);
    }

    @Override
    public String heartbeatInboxOf(String clientId) {
        return all.heartbeatInboxOf(fullName(clientId));
    }

    private String fullName(String clientId) {
        return new QualifiedName(account, clientId).toString();
    }
}
