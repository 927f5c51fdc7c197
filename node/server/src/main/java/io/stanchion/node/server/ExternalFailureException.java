package io.stanchion.node.server;

/** Stops this node for an external reason that an operator can correct. It is logged without a stack trace. */
public final class ExternalFailureException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public ExternalFailureException(String reason) {
        super(reason);
    }
}
