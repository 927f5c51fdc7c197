package io.stanchion.gateway.core;

/** Orders the streaming publishes of one connection after those that its client sent through earlier connections. */
public interface PublishOrderBarrier {
    /** For a client whose connection is not at this node. */
    PublishOrderBarrier UNKNOWN = new PublishOrderBarrier() {
        @Override
        public long connectedNanos() {
            return 0;
        }

        @Override
        public void submit(Runnable publish) {
            publish.run();
        }

        @Override
        public void onAnswered() {}

        @Override
        public void onOvertaken() {}
    };

    /** When the connection was accepted, in Unix nanoseconds on the cluster clock; 0 if that is not known. Any thread. */
    long connectedNanos();

    /**
     * Runs a task that appends one publish to the log: at once, or as soon as the publish can no longer overtake earlier ones. The client
     * is not read meanwhile. Must be called during the delivery of the message, on the same thread.
     */
    void submit(Runnable publish);

    /** A publish that was submitted is stored or refused. Any thread. */
    void onAnswered();

    /** The log has refused a publish, because its client has published through a newer connection. Any thread. */
    void onOvertaken();
}
