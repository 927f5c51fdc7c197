package io.stanchion.raftsm.transport;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import io.stanchion.thread.Threads;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves names on threads of its own. Java's resolver blocks, for seconds if a name server is down, and event loops must not. */
final class AsyncResolver extends AddressResolverGroup<InetSocketAddress> {
    private static final Logger log = LoggerFactory.getLogger(AsyncResolver.class);

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new Names(executor).asAddressResolver();
    }

    private static final class Names extends InetNameResolver {
        Names(EventExecutor executor) {
            super(executor);
        }

        @Override
        protected void doResolve(String name, Promise<InetAddress> promise) {
            resolve(name, () -> InetAddress.getByName(name), promise);
        }

        @Override
        protected void doResolveAll(String name, Promise<List<InetAddress>> promise) {
            resolve(name, () -> List.of(InetAddress.getAllByName(name)), promise);
        }

        private interface Lookup<T> {
            T run() throws UnknownHostException;
        }

        private <T> void resolve(String name, Lookup<T> lookup, Promise<T> promise) {
            if (NetUtil.createByteArrayFromIpAddressString(name) != null) {
                complete(lookup, promise); // an IP address needs no lookup
                return;
            }
            Threads.startDaemon("resolve-" + name, () -> {
                Promise<T> found = executor().newPromise();
                complete(lookup, found);
                try {
                    executor().execute(() -> pass(found, promise));
                } catch (RejectedExecutionException e) {
                    log.debug("dropping the address of {}: the event loop has stopped", name);
                }
            });
        }

        private static <T> void complete(Lookup<T> lookup, Promise<T> promise) {
            try {
                promise.setSuccess(lookup.run());
            } catch (UnknownHostException e) {
                promise.setFailure(e);
            }
        }

        private static <T> void pass(Promise<T> found, Promise<T> promise) {
            if (found.isSuccess()) {
                promise.setSuccess(found.getNow());
            } else {
                promise.setFailure(found.cause());
            }
        }
    }
}
