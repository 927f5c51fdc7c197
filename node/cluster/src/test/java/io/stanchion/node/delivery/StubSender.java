package io.stanchion.node.delivery;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.Login;

/** A client that may do everything. */
record StubSender(String user) implements PublishingClient {
    @Override
    public Permissions permissions() {
        return Permissions.ALL;
    }

    @Override
    public long source() {
        return 0;
    }

    @Override
    public Login login() {
        return new Login(user, false);
    }

    @Override
    public void reserve(Subject inbox) {}

    @Override
    public PublishOrderBarrier publishOrder() {
        return PublishOrderBarrier.UNKNOWN;
    }

    @Override
    public String describe(boolean detailed) {
        return "{}";
    }
}
