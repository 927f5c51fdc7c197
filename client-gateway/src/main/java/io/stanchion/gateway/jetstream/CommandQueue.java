package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.memory.ClientMemory.Owner;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;

/**
 * Limits the API commands that a node has in the log at a time, in total and for each user. A small command can be expensive to apply, so
 * thousands in one entry would delay all clients. Free slots go round-robin to the accounts, and within an account to its users. The commands
 * of a user keep their order, and are charged to that user while they wait. Owned by the thread {@code jetstream-api}.
 */
final class CommandQueue {
    static final int PER_USER_MAX = 16;
    static final int TOTAL_MAX = 64;

    private final Map<Owner, Commands> byUser = new HashMap<>();

    /** By account, the users whose next command waits only for the total limit. Both levels are in round-robin order, and no set is empty. */
    private final Map<String, Set<Commands>> ready = new LinkedHashMap<>();

    private int inLog;

    private static final class Commands {
        private final String account;
        private final Queue<Runnable> waiting = new ArrayDeque<>(0);
        private int inLog;

        private Commands(Owner user) {
            account = user.account();
        }
    }

    /** @param append runs now or later, and must cause one call of {@link #onEnded} */
    void add(Owner user, Runnable append) {
        Commands commands = byUser.computeIfAbsent(user, Commands::new);
        commands.waiting.add(append);
        offer(commands);
        startNext();
    }

    void onEnded(Owner user) {
        Commands commands = Objects.requireNonNull(byUser.get(user));
        inLog--;
        if (--commands.inLog == 0 && commands.waiting.isEmpty()) {
            byUser.remove(user);
        }
        offer(commands);
        startNext();
    }

    private void offer(Commands commands) {
        if (!commands.waiting.isEmpty() && commands.inLog < PER_USER_MAX) {
            ready.computeIfAbsent(commands.account, account -> new LinkedHashSet<>())
                    .add(commands);
        }
    }

    private void startNext() {
        if (inLog == TOTAL_MAX || ready.isEmpty()) {
            return;
        }
        Set<Commands> users = ready.values().iterator().next();
        Commands next = users.iterator().next();
        users.remove(next);
        ready.remove(next.account);
        if (!users.isEmpty()) {
            ready.put(next.account, users);
        }
        Runnable append = next.waiting.remove();
        inLog++;
        next.inLog++;
        offer(next);
        append.run();
    }
}
