package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.memory.ClientMemory.Owner;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/**
 * Lets each user have a few API commands in the log at a time; the others wait in their order. A small command can be expensive to apply, so
 * thousands in one entry would hold up all clients. The waiting commands are charged to their users. Owned by the thread {@code jetstream-api}.
 */
final class CommandQueue {
    static final int IN_LOG_MAX = 16;

    private final Map<Owner, Commands> byUser = new HashMap<>();

    private static final class Commands {
        private final Queue<Runnable> waiting = new ArrayDeque<>(0);
        private int inLog;
    }

    /** @param append runs now or later, and must cause one call of {@link #onEnded} */
    void add(Owner user, Runnable append) {
        Commands commands = byUser.computeIfAbsent(user, added -> new Commands());
        if (commands.inLog == IN_LOG_MAX) {
            commands.waiting.add(append);
        } else {
            commands.inLog++;
            append.run();
        }
    }

    void onEnded(Owner user) {
        Commands commands = Objects.requireNonNull(byUser.get(user));
        Runnable next = commands.waiting.poll();
        if (next != null) {
            next.run();
        } else if (--commands.inLog == 0) {
            byUser.remove(user);
        }
    }
}
