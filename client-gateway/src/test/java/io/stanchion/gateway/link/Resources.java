package io.stanchion.gateway.link;

import io.nats.client.Connection;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Closes the servers and clients of a test, the latest first. */
public final class Resources implements AfterEachCallback {
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    public <T extends AutoCloseable> T add(T resource) {
        open.push(resource);
        return resource;
    }

    /** A client in the account of that name. */
    public Connection connect(int port, String account) throws IOException, InterruptedException {
        return add(Traffic.connect("nats://" + account + ":p@127.0.0.1:" + port));
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}
