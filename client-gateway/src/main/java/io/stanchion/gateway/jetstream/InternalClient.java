package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.Login;

/** The sender of a request of the node itself. Imports and services take only the messages of clients. */
record InternalClient(String account, Permissions permissions) implements PublishingClient {
    @Override
    public String user() {
        return "";
    }

    @Override
    public Login login() {
        return Login.ANONYMOUS;
    }

    @Override
    public long source() {
        return 0;
    }

    @Override
    public void reserve(Subject inbox) {}

    @Override
    public String describe(boolean detailed) {
        return "{\"acc\":" + Json.quote(account) + "}";
    }

    @Override
    public PublishOrderBarrier publishOrder() {
        return PublishOrderBarrier.UNKNOWN;
    }
}
