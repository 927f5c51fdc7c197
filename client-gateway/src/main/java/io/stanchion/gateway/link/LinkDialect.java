package io.stanchion.gateway.link;

import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.link.wire.MessageFrame;

/** The handshake and the rules of one {@link Link}. All calls come on the link's event loop. */
public interface LinkDialect {
    /** The socket is connected. If TLS starts at the first byte, its handshake is complete. */
    void onOpen();

    /** May come at any time; on an accepted link only after CONNECT. */
    void onInfo(LinkJson info);

    /** Comes at most once, and only on an accepted link. */
    void onConnect(LinkJson connect);

    /** Comes only after {@link Link#establish}. */
    void onInterest(InterestLine line);

    /** Comes only after {@link Link#establish}. The frame is valid only during this call. */
    void onMessage(MessageFrame frame);

    /** The other server has sent {@code -ERR}. The link has logged it, and stays open unless the dialect closes it. */
    void onError(String text);

    /** The last call, also if the link never opened. It is a task of its own, so it never interrupts another call. */
    void onClosed(CloseReason reason);
}
