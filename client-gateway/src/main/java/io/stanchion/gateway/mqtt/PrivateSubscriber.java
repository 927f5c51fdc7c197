package io.stanchion.gateway.mqtt;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;

/** Receives what the cluster sends to a session. No client has the login of the recipient, so none can read or forge these messages. */
record PrivateSubscriber(String user, Login login, Listener listener) implements Subscriber {
    static final AuthorizedRecipient CONNECTIONS = recipientFor("");

    /** Called on any thread; must not block. */
    interface Listener {
        /** The message is borrowed. */
        void onMessage(Message message);

        /**
         * Messages may have been lost between the domains.
         *
         * @param bytes the size of such a message; 0 if it is unknown
         */
        void onLoss(int bytes);

        /** The subscription no longer works. */
        void onFailure(SessionException reason);

        boolean isWritable();
    }

    /** @param user the creator of the session for deliveries, and empty for {@link #CONNECTIONS} */
    PrivateSubscriber(String user, Listener listener) {
        this(user, recipientFor(user).login(), listener);
    }

    /** Each user has a recipient of its own, because the recipient is charged for a consumer. */
    static AuthorizedRecipient recipientFor(String user) {
        return AuthorizedRecipient.ofJetStream(new Login("$MQTT " + user, true), true);
    }

    @Override
    public boolean deliver(Message message) {
        AuthorizedRecipient named = message.recipient();
        boolean isGenuine = named != null
                && named.kind() == CONNECTIONS.kind()
                && named.login().equals(login);
        if (isGenuine) {
            listener.onMessage(message);
        }
        return isGenuine;
    }

    @Override
    public void onFault() {
        listener.onFailure(SessionException.internalError());
    }

    @Override
    public boolean isWritable() {
        return listener.isWritable();
    }
}
