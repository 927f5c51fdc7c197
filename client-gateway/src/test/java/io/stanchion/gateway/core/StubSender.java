package io.stanchion.gateway.core;

import io.stanchion.proto.Login;

/** A client as a service sees it. */
public record StubSender(String user, Permissions permissions, long source, Login login) implements PublishingClient {
    public StubSender(String user, Permissions permissions, long source) {
        this(user, permissions, source, new Login(user, !permissions.areAll()));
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
