package io.stanchion.gateway.link;

import io.stanchion.gateway.connection.ConnectionHeapCost;
import io.stanchion.gateway.connection.GatewayContext;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.wire.Credentials;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The time of a link before it is established: its deadlines, and the check of its password. Owned by the link's event loop. */
final class LinkHandshakeGuard {
    private static final Logger log = LoggerFactory.getLogger(LinkHandshakeGuard.class);
    private static final long REFUSAL_MILLIS = 500;

    private final Link link;
    private final GatewayContext gateway;
    private final LinkEndpoint endpoint;
    private final List<Future<?>> deadlines = new ArrayList<>();
    private @Nullable Runnable passwordCheck;
    private long chargedBytes;
    private long checkStartNanos = System.nanoTime();

    LinkHandshakeGuard(Link link, GatewayContext gateway, LinkEndpoint endpoint) {
        this.link = link;
        this.gateway = gateway;
        this.endpoint = endpoint;
    }

    void start() {
        deadlines.add(link.schedule(this::onTimeout, endpoint.handshakeMillis()));
    }

    /** To be called when the other server can send its INFO. */
    void awaitFirstInfo() {
        if (endpoint instanceof LinkEndpoint.Dialled dialled
                && dialled.settings().firstInfoTimeoutMillis() > 0) {
            deadlines.add(link.schedule(this::requireInfo, dialled.settings().firstInfoTimeoutMillis()));
        }
    }

    private void requireInfo() {
        if (!link.input().hasReadInfo()) {
            link.fail(
                    "no INFO within first_info_timeout; if the other server has tls.handshake_first, set it here too",
                    "",
                    CloseReason.AUTHENTICATION_TIMEOUT);
        }
    }

    /** Input is paused while this node checks a password or a JWT. A slow check is not the fault of the other server. */
    private void onTimeout() {
        if (link.input().isHeld()) {
            start();
            return;
        }
        link.fail(
                "the handshake has taken more than " + endpoint.handshakeMillis() + " ms",
                link.isDialled() ? "" : "Authentication Timeout",
                CloseReason.AUTHENTICATION_TIMEOUT);
    }

    /** A dialect may keep the CONNECT while its password is checked, and parts of it afterwards. The slot has paid for a usual one. */
    void charge(LinkJson connect) {
        chargedBytes = Math.max(0, connect.heapBytes() - ConnectionHeapCost.ofLogin(false));
        if (chargedBytes > 0 && endpoint instanceof LinkEndpoint.Accepted accepted) {
            accepted.slot().grow(chargedBytes);
        }
    }

    long chargedBytes() {
        return chargedBytes;
    }

    void authenticate(Authenticator authenticator, Credentials shown, String nonce, Consumer<User> onAccepted) {
        checkStartNanos = System.nanoTime();
        if (!authenticator.isSlow(shown)) {
            conclude(shown, authenticator.find(shown, nonce), onAccepted);
            return;
        }
        link.pauseReading();
        passwordCheck = () -> {
            User found = findSlowly(authenticator, shown, nonce);
            link.execute(() -> {
                passwordCheck = null;
                if (found != null) { // a refused link stays paused until its refusal is sent
                    link.resumeReading();
                }
                conclude(shown, found, onAccepted);
            });
        };
        gateway.authExecutor().execute(link.ip(), passwordCheck);
    }

    /** Never throws, because the link waits for the result. Credentials that cannot be compared count as wrong. */
    private @Nullable User findSlowly(Authenticator authenticator, Credentials shown, String nonce) {
        try {
            return authenticator.find(shown, nonce);
        } catch (RuntimeException e) {
            log.error("{} - the credentials cannot be checked: {}", link, e.toString());
            return null;
        }
    }

    private void conclude(Credentials shown, @Nullable User found, Consumer<User> onAccepted) {
        if (found != null) {
            onAccepted.accept(found);
        } else {
            // A URL with a token has it in the place of the user.
            refuse(shown.password().isEmpty() ? shown.nkey() : shown.user());
        }
    }

    void refuse(String claimedUser) {
        refuseFor(claimedUser.isEmpty() ? "" : "User \"" + LinkIdentity.printable(claimedUser) + "\"");
    }

    /** Answers late, as for a client: the delay slows down guessing, and hides whether a password was compared. */
    void refuseFor(String reason) {
        gateway.failedLogins()
                .write(link.ip(), link + " - authentication error" + (reason.isEmpty() ? "" : " - " + reason));
        stop();
        link.pauseReading();
        long passedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - checkStartNanos);
        deadlines.add(link.schedule(this::sendRefusal, Math.max(0, REFUSAL_MILLIS - passedMillis)));
    }

    private void sendRefusal() {
        link.sendError("Authorization Violation");
        link.close(CloseReason.AUTHENTICATION_FAILURE);
    }

    /** Returns false if the link has just been evicted. */
    boolean tryComplete() {
        boolean isKept = !(endpoint instanceof LinkEndpoint.Accepted accepted)
                || accepted.slot().confirm();
        stop();
        return isKept;
    }

    void stop() {
        deadlines.forEach(deadline -> deadline.cancel(false));
        deadlines.clear();
        if (passwordCheck != null) {
            gateway.authExecutor().cancel(passwordCheck);
            passwordCheck = null;
        }
    }
}
