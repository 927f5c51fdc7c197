package io.stanchion.gateway.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.nio.AbstractNioChannel;

/**
 * Tells a slow network from a peer that does not read, while a write is incomplete. It looks below TLS and WebSocket. Owned by the event loop.
 *
 * <p>Linux reports a socket as writable only when a third of its buffer is free. With 4 MB and 1 Mbit/s, Netty thus writes nothing for 11 s.
 */
final class WriteProgress {
    private final Channel socket;
    private long unwrittenBytes;

    WriteProgress(Channel socket) {
        this.socket = socket;
    }

    void mark() {
        unwrittenBytes = unwrittenBytes();
    }

    /** Whether bytes have left since the mark, or within this time. May complete the write. */
    boolean hasMoved(long millis) {
        if (!socket.isActive()) {
            return false;
        } else if (socket instanceof EpollSocketChannel epoll) {
            EpollTcpInfo tcp = epoll.tcpInfo();
            // Sandboxes that emulate TCP leave these fields at 0.
            if (tcp.sndMss() > 0 && Math.max(tcp.lastDataSent(), tcp.lastAckRecv()) < millis) {
                return true;
            }
        } else if (socket instanceof AbstractNioChannel nio) {
            nio.unsafe().forceFlush();
        }
        return unwrittenBytes() < unwrittenBytes;
    }

    private long unwrittenBytes() {
        ChannelOutboundBuffer queue = socket.unsafe().outboundBuffer();
        return queue == null ? 0 : queue.totalPendingWriteBytes() - queue.currentProgress();
    }
}
