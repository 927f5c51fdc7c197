package io.stanchion.testkit;

import java.io.IOException;

/** Sends signals with the builtin of the shell, because a minimal system has no program {@code kill}. Works without JUnit. */
public final class Signals {
    private Signals() {}

    /**
     * @param name without the prefix SIG, such as {@code STOP}
     * @throws IOException if the process does not exist
     */
    public static void send(String name, long pid) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid).start();
        if (kill.waitFor() != 0) {
            throw new IOException("cannot send SIG" + name + " to process " + pid);
        }
    }
}
