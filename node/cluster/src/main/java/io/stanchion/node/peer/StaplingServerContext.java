package io.stanchion.node.peer;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;

/**
 * Lets a reload turn OCSP stapling on. Java decides whether a context staples when it creates the context, and a port keeps its context. The
 * stapling context is created at its first use, because that sets system properties. Thread-safe.
 */
final class StaplingServerContext extends SslContext {
    private final SslContext plain;
    private final BooleanSupplier hasStaple;
    private final Supplier<SslContext> newStapling;

    /** Guarded by this. */
    private @Nullable SslContext stapling;

    StaplingServerContext(SslContext plain, BooleanSupplier hasStaple, Supplier<SslContext> newStapling) {
        this.plain = plain;
        this.hasStaple = hasStaple;
        this.newStapling = newStapling;
    }

    private synchronized SslContext current() {
        if (!hasStaple.getAsBoolean()) {
            return plain;
        }
        if (stapling == null) {
            stapling = newStapling.get();
        }
        return stapling;
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return current().newEngine(allocator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
        return current().newEngine(allocator, host, port);
    }

    @Override
    public SSLSessionContext sessionContext() {
        return current().sessionContext();
    }

    @Override
    public boolean isClient() {
        return false;
    }

    @Override
    public List<String> cipherSuites() {
        return plain.cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // the return type of an abstract method
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return plain.applicationProtocolNegotiator();
    }
}
