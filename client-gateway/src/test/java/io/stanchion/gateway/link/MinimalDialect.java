package io.stanchion.gateway.link;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.link.wire.MessageFrame;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.proto.Login;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The smallest handshake in the spelling of leaf links: INFO, TLS if the acceptor has it, CONNECT, INFO. Then it binds the global account. */
final class MinimalDialect implements LinkDialect {
    final Link link;
    final CompletableFuture<LinkAccountBinding> bound = new CompletableFuture<>();
    final CompletableFuture<CloseReason> closed = new CompletableFuture<>();

    private final LinkContext context;
    private final Authenticator authenticator;
    private final boolean hasTls;
    private final HopKind hop;
    private boolean hasSentConnect;

    MinimalDialect(LinkContext context, Link link, Authenticator authenticator, boolean hasTls, HopKind hop) {
        this.hop = hop;
        this.context = context;
        this.link = link;
        this.authenticator = authenticator;
        this.hasTls = hasTls;
    }

    @Override
    public void onOpen() {
        if (!link.isDialled()) {
            link.sendInfo(context.newInfo().putIfSet("tls_required", hasTls));
            secure(hasTls, () -> {});
        }
    }

    private void secure(boolean isRequired, Runnable next) {
        if (isRequired) {
            link.startTls(next);
        } else {
            next.run();
        }
    }

    @Override
    public void onInfo(LinkJson info) {
        if (hasSentConnect) {
            establish(info);
            return;
        }
        hasSentConnect = true;
        secure(
                info.flag("tls_required"),
                () -> link.sendConnect(context.newInfo()
                        .putCredentials(Objects.requireNonNull(link.url()).credentials())));
    }

    @Override
    public void onConnect(LinkJson connect) {
        if (connect.flag("stall")) { // as if the password check were slow
            return;
        }
        link.authenticate(authenticator, connect.credentials(), "", user -> {
            link.sendInfo(context.newInfo());
            establish(connect);
        });
    }

    private void establish(LinkJson other) {
        link.acceptPeerLimits(other);
        if (link.establish(Link.TRUSTED_OWNER, LinkIdentity.UNKNOWN)) {
            LinkAccountBinding binding = link.bind(
                    context.accounts().global(),
                    hop,
                    hop == HopKind.LEAF ? "spoke-" + link.id() : "",
                    Login.ANONYMOUS,
                    message -> true);
            if (!link.isDialled()) { // both ends may be in one server, where interest would circle
                binding.announce((anyPattern, anyGroup) -> true);
            }
            bound.complete(binding);
        }
    }

    @Override
    public void onInterest(InterestLine line) {
        if (!link.isDialled()) {
            bound.join().onInterest(line);
        }
    }

    @Override
    public void onMessage(MessageFrame frame) {
        bound.join().deliver(frame);
    }

    @Override
    public void onError(String text) {
        link.close(CloseReason.REMOTE_ERROR);
    }

    @Override
    public void onClosed(CloseReason reason) {
        closed.complete(reason);
    }
}
