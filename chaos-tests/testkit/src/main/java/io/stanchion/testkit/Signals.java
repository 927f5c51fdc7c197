package io.stanchion.testkit;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** Sends signals with the builtin of the shell, because a minimal system has no program {@code kill}. Works without JUnit. */
public final class Signals {
    private Signals() {}

    /**
     * @param name without the prefix SIG, such as {@code STOP}
     * @throws IOException if the process does not exist
     */
    public static void send(String name, long pid) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder(command(name, List.of(pid))).start();
        if (kill.waitFor() != 0) {
            throw new IOException("cannot send SIG" + name + " to process " + pid);
        }
    }

    /** The command line that sends a signal to all these processes at once. */
    public static String[] command(String name, List<Long> pids) {
        String targets = pids.stream().map(String::valueOf).collect(Collectors.joining(" "));
        return new String[] {"sh", "-c", "kill -" + name + " " + targets};
    }
}
