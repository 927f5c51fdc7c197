package io.stanchion.node.server;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.stan.SessionView;
import io.stanchion.proto.Login;
import io.stanchion.proto.QualifiedName;
import io.stanchion.raftsm.ratis.StanchionStateMachine;

/** The sessions that this node's replica has applied. */
record ReplicaSessions(StanchionStateMachine machine) implements SessionView {
    @Override
    public Health health(ByteString connId, Login login) {
        int missed = machine.sessions().heartbeatsMissed(connId, login);
        if (missed < 0) {
            return Health.UNKNOWN;
        }
        return missed == 0 ? Health.HEALTHY : Health.MISSING_HEARTBEATS;
    }

    @Override
    public long numberOf(String clientId) {
        return machine.sessions().sessionNumber(clientId);
    }

    @Override
    public long lastAppliedNumber() {
        return machine.sessions().lastNumber();
    }

    @Override
    public boolean hasInboxes(QualifiedName user, String prefix) {
        return machine.sessions().hasInboxes(user, prefix);
    }

    @Override
    public String heartbeatInboxOf(String clientId) {
        return machine.sessions().heartbeatInbox(clientId);
    }
}
