package io.stanchion.node.cli.process;

import io.stanchion.node.config.syntax.Suggestions;
import io.stanchion.platform.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** {@code -sl}: signals a running server, as nats-server does. */
public final class SignalSender {
    private static final Map<String, String> SIGNALS = Map.of(
            "stop", "KILL",
            "quit", "INT",
            "term", "TERM",
            "reopen", "USR1",
            "ldm", "USR2",
            "reload", "HUP");

    private static final Duration RECEIVE_TIMEOUT = Duration.ofSeconds(10);

    private SignalSender() {}

    /**
     * @param text the command, with the process after an equals sign: its ID, or a file that holds it; without a process, the only running
     *     server
     * @param main the class that a running server was started with
     * @throws IOException saying what is wrong
     */
    public static void send(String text, Class<?> main) throws IOException, InterruptedException {
        int equals = text.indexOf('=');
        String command = equals < 0 ? text : text.substring(0, equals);
        String signal = SIGNALS.get(command);
        if (signal == null) {
            throw new IOException(
                    "unknown signal \"" + command + "\"; there are stop, quit, term, reopen, reload and ldm"
                            + Suggestions.hint(
                                    command, SIGNALS.keySet().stream().sorted().toList()));
        }
        long pid = equals < 0 ? onlyOne(main) : readPid(text.substring(equals + 1));
        boolean isSent = Platform.hasSignals() ? kill(signal, pid) : sendAsFile(signal, pid);
        if (!isSent) {
            throw new IOException("cannot signal process " + pid + ": it does not exist, or belongs to another user");
        }
    }

    /** Uses the builtin of the shell, because a minimal system has no program {@code kill}. */
    private static boolean kill(String signal, long pid) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("/bin/sh", "-c", "kill -" + signal + " " + pid)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        return kill.waitFor() == 0;
    }

    private static boolean sendAsFile(String signal, long pid) throws IOException, InterruptedException {
        if (signal.equals("KILL")) {
            return ProcessHandle.of(pid).map(ProcessHandle::destroyForcibly).orElse(false);
        }
        for (RuntimeDirectory receiver : SignalFiles.receivers()) {
            if (receiver.pid() == pid) {
                SignalFiles.send(receiver, signal, RECEIVE_TIMEOUT);
                return true;
            }
        }
        return false;
    }

    private static List<Long> servers(Class<?> main) throws IOException {
        if (!Platform.hasSignals()) {
            return SignalFiles.receivers().stream().map(RuntimeDirectory::pid).toList();
        }
        return ProcessHandle.allProcesses()
                .filter(process -> process.pid() != ProcessHandle.current().pid())
                .filter(process ->
                        isServer(process.info().arguments().map(List::of).orElse(List.of()), main))
                .map(ProcessHandle::pid)
                .toList();
    }

    private static long onlyOne(Class<?> main) throws IOException {
        List<Long> running = servers(main);
        if (running.isEmpty()) {
            throw new IOException("no server processes running");
        } else if (running.size() > 1) {
            throw new IOException(
                    "multiple server processes running: " + running + "; name one, like reload=" + running.get(0));
        }
        return running.get(0);
    }

    /** Commands have the same main class as a server. Their first argument is a name, not a flag. */
    static boolean isServer(List<String> jvmArguments, Class<?> main) {
        int first = jvmArguments.indexOf(main.getName()) + 1;
        return first > 0
                && (first == jvmArguments.size() || jvmArguments.get(first).startsWith("-"));
    }

    /** Refuses 0 and negative numbers: to {@code kill}, they mean a process group, and -1 means all processes. */
    static long readPid(String text) throws IOException {
        String problem = "\"" + text + "\" is neither the ID of a process nor a file with one";
        long pid;
        try {
            pid = Long.parseLong(
                    text.matches("\\d+")
                            ? text
                            : Files.readString(Path.of(text)).strip());
        } catch (IOException | NumberFormatException | InvalidPathException e) {
            throw new IOException(problem, e);
        }
        if (pid <= 0) {
            throw new IOException(problem);
        }
        return pid;
    }
}
