package io.stanchion.raftsm.transport;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.stanchion.thread.Threads;

/**
 * Assigns each new connection to the event loop with the fewest connections. With round robin, two connections could
 * share a loop while other loops are idle, and appends to a slow disk would delay heartbeats.
 */
final class BalancedEventLoopGroup extends MultiThreadIoEventLoopGroup {
    BalancedEventLoopGroup(String name, int threads, IoHandlerFactory handlers) {
        super(threads, Threads.numberedDaemons(name), handlers);
    }

    @Override
    public IoEventLoop next() {
        IoEventLoop freest = super.next();
        for (EventExecutor loop : this) {
            if (loop instanceof SingleThreadIoEventLoop other && other.registeredChannels() < channelsOf(freest)) {
                freest = other;
            }
        }
        return freest;
    }

    private static int channelsOf(IoEventLoop loop) {
        return loop instanceof SingleThreadIoEventLoop counting ? counting.registeredChannels() : Integer.MAX_VALUE;
    }
}
