package io.stanchion.node.delivery;

import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.RequestClient;
import io.stanchion.proto.QualifiedName;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;

/**
 * The message bus of each account: the same inbox name in two accounts means two inboxes. The {@link QualifiedName} of a channel or client
 * includes its account, so a leader can serve accounts that are missing from its own configuration. Thread-safe.
 */
public final class AccountBuses implements AutoCloseable {
    private final Path home;
    private final Function<String, Path> open;
    private final ConcurrentMap<String, Path> others = new ConcurrentHashMap<>();

    /** @param requests sent over this bus */
    public record Path(MessageBus bus, RequestClient requests) {}

    /**
     * @param home the path to the clients of the home account
     * @param open creates the path to the clients of another account; called once per account
     */
    public AccountBuses(Path home, Function<String, Path> open) {
        this.home = home;
        this.open = open;
    }

    /** The path to the account of this channel or client. */
    public Path to(String fullName) {
        return in(QualifiedName.of(fullName).account());
    }

    /** The path to the clients of an account. */
    public Path in(String account) {
        return account.equals(QualifiedName.HOME) ? home : others.computeIfAbsent(account, open);
    }

    /** Cancels all requests. */
    @Override
    public void close() {
        home.requests.close();
        others.values().forEach(path -> path.requests.close());
    }
}
