package io.stanchion.gateway.connection;

import io.stanchion.gateway.connection.status.AccountStatus;
import io.stanchion.gateway.connection.status.ClientSubscriptionStatus;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.connection.status.ConnectionStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The open and the recently closed connections of a gateway, for monitoring and administration. Thread-safe. */
public final class ConnectionDirectory {
    private static final int CLOSED_MAX = 10_000;
    private static final long LOOP_MILLIS = 1_000;

    private final Map<Long, Connection> open;
    private final ArrayDeque<ConnectionStatus> closed = new ArrayDeque<>();
    private final Object lock = new Object();

    /** Traffic totals of closed connections, by account. Guarded by the lock. */
    private final Map<String, AccountStatus> past = new TreeMap<>();

    ConnectionDirectory(Map<Long, Connection> open) {
        this.open = open;
    }

    /** In no order. */
    public List<ConnectionStatus> open() {
        List<ConnectionStatus> found = new ArrayList<>(open.size());
        open.values().forEach(connection -> found.add(connection.status()));
        return found;
    }

    /** The recently closed connections, oldest first. */
    public List<ConnectionStatus> closed() {
        synchronized (lock) {
            return List.copyOf(closed);
        }
    }

    /** The accounts that have had clients on this node, in the order of their names. */
    public Collection<AccountStatus> accounts() {
        Map<String, AccountStatus> accounts = new TreeMap<>();
        synchronized (lock) {
            accounts.putAll(past);
        }
        open().stream()
                .filter(client -> !client.account().isEmpty())
                .forEach(client -> accounts.merge(client.account(), AccountStatus.ofOpen(client), AccountStatus::plus));
        return accounts.values();
    }

    /** Disconnects a client. Returns its status; null if there is no such client. */
    public @Nullable ConnectionStatus disconnect(long connectionId) {
        return withConnection(connectionId, client -> client.closeFromServer(CloseReason.KICKED));
    }

    /** Asks a client to reconnect to another node. Returns its status; null if there is no such client. */
    public @Nullable ConnectionStatus sendLameDuckInfo(long connectionId) {
        return withConnection(connectionId, Connection::sendLameDuckInfo);
    }

    /** Whether input that was read from a client waits for the turn of its account, or for a backlog. */
    public boolean hasWaitingInput() {
        return open.values().stream().anyMatch(Connection::hasWaitingInput);
    }

    /** Lets the present clients fill the queues to other nodes and servers beyond their send windows. */
    public void disableBackpressure() {
        open.values().forEach(Connection::disableBackpressure);
    }

    private @Nullable ConnectionStatus withConnection(long connectionId, Consumer<Connection> what) {
        Connection client = open.get(connectionId);
        if (client == null) {
            return null;
        }
        what.accept(client);
        return client.status();
    }

    /** The subscriptions of a connection; empty if it is closed. Blocks on the connection's event loop, with a short timeout. */
    public List<ClientSubscriptionStatus> interests(long connectionId) {
        Connection connection = open.get(connectionId);
        return connection == null ? List.of() : await(connection.interests());
    }

    /** The subscriptions of all connections, in the order of their IDs. */
    public List<ClientSubscriptionStatus> interests() {
        List<CompletableFuture<List<ClientSubscriptionStatus>>> asked = new ArrayList<>();
        open.keySet().stream().sorted().forEach(id -> {
            Connection connection = open.get(id);
            if (connection != null) {
                asked.add(connection.interests());
            }
        });
        return asked.stream()
                .map(ConnectionDirectory::await)
                .flatMap(Collection::stream)
                .toList();
    }

    void onClosed(ConnectionStatus status) {
        synchronized (lock) {
            if (closed.size() == CLOSED_MAX) {
                closed.removeFirst();
            }
            closed.addLast(status);
            if (!status.account().isEmpty()) {
                past.merge(status.account(), AccountStatus.ofClosed(status), AccountStatus::plus);
            }
        }
    }

    private static List<ClientSubscriptionStatus> await(CompletableFuture<List<ClientSubscriptionStatus>> answer) {
        try {
            return answer.get(LOOP_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        } catch (ExecutionException | TimeoutException e) {
            return List.of(); // the event loop has shut down, or is too busy
        }
    }
}
