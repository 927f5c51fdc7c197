package io.stanchion.node.server;

import java.util.Optional;

/** Carries probes between the members of a group. */
interface ProbeTransport extends AutoCloseable {
    /** Receives what arrives, on threads of the transport. */
    interface Receiver {
        /**
         * A message that anybody may have sent.
         *
         * @param origin for log lines
         * @return the reply, if there is one
         */
        Optional<byte[]> onMessage(byte[] bytes, String origin);

        /** A reply on a connection that this member has opened to a configured route. */
        void onRouteReply(byte[] bytes, String route);

        /** A NATS server listens at a configured route. */
        void onNatsServer(String route);
    }

    /** Sends a request to all members. Does not wait for them; the request may be lost. */
    void broadcast(byte[] request);

    /** The address of a member that seems to be frozen: its machine accepts connections, but the process does not answer. */
    default Optional<String> frozenMember() {
        return Optional.empty();
    }

    @Override
    void close() throws InterruptedException;
}
