package io.stanchion.gateway.connection;

import io.stanchion.gateway.wire.NatsSink;
import io.stanchion.gateway.wire.ProtocolViolation;
import io.stanchion.gateway.wire.PublishFrame;
import org.jspecify.annotations.Nullable;

/**
 * Passes on CONNECT, and admits the client to its account before any other operation. That closes the connection of a client that must log in.
 * Owned by the connection's event loop.
 */
final class PreLoginSink implements NatsSink {

    private final ClientLogin login;
    private final NatsSink next;

    PreLoginSink(ClientLogin login, NatsSink next) {

        this.login = login;
        this.next = next;
    }

    @Override
    public void onConnect(byte[] json) {
        next.onConnect(json);
    }

    @Override
    public void onInfo(byte[] json) {
        if (login.tryAdmit()) {
            next.onInfo(json);
        }
    }

    @Override
    public void onPublish(PublishFrame frame) {
        if (login.tryAdmit()) {
            next.onPublish(frame);
        }
    }

    @Override
    public void onSub(byte[] subject, byte @Nullable [] queueGroup, byte[] sid) {
        if (login.tryAdmit()) {
            next.onSub(subject, queueGroup, sid);
        }
    }

    @Override
    public void onUnsub(byte[] sid, int max) {
        if (login.tryAdmit()) {
            next.onUnsub(sid, max);
        }
    }

    @Override
    public void onPing() {
        if (login.tryAdmit()) {
            next.onPing();
        }
    }

    @Override
    public void onPong() {
        if (login.tryAdmit()) {
            next.onPong();
        }
    }

    @Override
    public void onViolation(ProtocolViolation violation, String details) {
        boolean isOther =
                violation == ProtocolViolation.UNKNOWN_OPERATION || violation == ProtocolViolation.PAYLOAD_TOO_BIG;
        if (!isOther || login.tryAdmit()) {
            next.onViolation(violation, details);
        }
    }
}
