package io.stanchion.gateway.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class AuthExecutorTest {
    private final Queue<Runnable> thread = new ArrayDeque<>();
    private final AuthExecutor logins = new AuthExecutor(thread::add, 2);
    private final List<String> done = new ArrayList<>();

    @Test
    void shouldServeAddressesRoundRobin() {
        add("a", "1", "2", "3", "4");
        add("b", "1");
        run(2);
        add("c", "1", "2");
        run(5);
        assertThat(done).containsExactly("a1", "b1", "a2", "c1", "a3", "c2", "a4");
        run(2); // both threads find nothing more
        assertThat(thread).isEmpty();
    }

    @Test
    void shouldForgetTheComparisonsOfClientsThatAreGone() {
        for (int i = 0; i < 1_000; i++) {
            Runnable comparison = () -> done.add("a");
            logins.add("a", comparison);
            logins.remove("a", comparison);
        }
        assertThat(thread).hasSize(2);
        add("b", "1");
        run(3);
        assertThat(done).containsExactly("b1");
        assertThat(thread).isEmpty();
    }

    private void add(String address, String... comparisons) {
        for (String comparison : comparisons) {
            logins.add(address, () -> done.add(address + comparison));
        }
    }

    private void run(int count) {
        for (int i = 0; i < count; i++) {
            thread.remove().run();
        }
    }
}
