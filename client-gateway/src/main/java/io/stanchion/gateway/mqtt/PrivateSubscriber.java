package io.stanchion.gateway.mqtt;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.function.Consumer;

/** Receives what the cluster sends to a session. No client has the login of the recipient, so none can read or forge these messages. */
record PrivateSubscriber(AuthorizedRecipient recipient, MqttTransport client, Consumer<Message> listener)
        implements Subscriber {
    static final AuthorizedRecipient CONNECTIONS = recipientFor("");

    /** Each user has a recipient of its own, because the recipient is charged for a consumer. */
    static AuthorizedRecipient recipientFor(String user) {
        return AuthorizedRecipient.ofJetStream(new Login("$MQTT " + user, true), true);
    }

    @Override
    public boolean deliver(Message message) {
        AuthorizedRecipient named = message.recipient();
        boolean isGenuine = named != null
                && named.kind() == recipient.kind()
                && named.login().equals(login());
        if (isGenuine) {
            listener.accept(message);
        }
        return isGenuine;
    }

    @Override
    public void onFault() {
        client.execute(() -> client.close(SessionException.internalError()));
    }

    @Override
    public Login login() {
        return recipient.login();
    }

    @Override
    public boolean isWritable() {
        return client.isWritable();
    }
}
