package io.stanchion.gateway.core;

import io.stanchion.proto.Login;

/**
 * The client that published a message. A service reads channels and client IDs from the payload, and asks whether this client may use them;
 * the connection has checked only the subject.
 */
public interface PublishingClient {
    /** A client of another node. Nothing else is known about it here, because services that must know more never see its messages. */
    record Remote(Login login) implements PublishingClient {
        private static final PublishingClient ANONYMOUS = new Remote(Login.ANONYMOUS);

        @Override
        public String user() {
            return login.user();
        }

        @Override
        public long source() {
            return 0;
        }

        @Override
        public Permissions permissions() {
            return Permissions.NONE;
        }

        @Override
        public boolean tryTakeResponsePermit(Subject subject) {
            return false;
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

    /** @param user empty if it is not known */
    static PublishingClient remote(String user, boolean isRestricted) {
        return user.isEmpty() && !isRestricted ? Remote.ANONYMOUS : new Remote(new Login(user, isRestricted));
    }

    /** A client without restrictions. */
    static PublishingClient remote(String user) {
        return remote(user, false);
    }

    /** The name with which the client has logged in; empty if it did not have to. */
    String user();

    /** The identity that owns the sessions of this client. */
    Login login();

    /** A key for the user and the source network of the client, used to share limits fairly; 0 if they are unknown. */
    long source();

    /** The current permissions of the client; {@link Permissions#NONE} for a client of another node or account. */
    Permissions permissions();

    /** Uses up one response that {@code allow_responses} permits on this subject, if there is one. Must be called like {@link #reserve}. */
    default boolean tryTakeResponsePermit(Subject subject) {
        return false;
    }

    /**
     * Reserves the client's subscriptions to this inbox for the streaming service, so that other clients cannot forge its messages. To be called
     * while a message of the client is being delivered, on the same thread.
     */
    void reserve(Subject inbox);

    /**
     * Describes the client in the JSON format of nats-server: its account and, if detailed, its name, address and so on. Must be called
     * like {@link #reserve}.
     */
    String describe(boolean detailed);

    /** {@link PublishOrderBarrier#UNKNOWN} for a client of another node or account. */
    PublishOrderBarrier publishOrder();
}
