package io.stanchion.chaos.workload;

import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterException;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Controls a {@link ClientMain} process. */
public final class ClientProcess implements AutoCloseable {
    private static final Duration QUIT_LIMIT = Duration.ofSeconds(5);

    private final String name;
    private final Process process;
    private final BufferedReader answers;
    private final BufferedWriter orders;

    private ClientProcess(String name, Process process) {
        this.name = name;
        this.process = process;
        answers = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.US_ASCII));
        orders = new BufferedWriter(new OutputStreamWriter(process.getOutputStream(), StandardCharsets.US_ASCII));
    }

    /** Starts a client in a small JVM like our own, with our class path. */
    public static ClientProcess start(ClientPlan plan) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx96m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                // The simple provider starts without reading a configuration.
                "-Dlog4j.provider=org.apache.logging.log4j.simple.internal.SimpleProvider",
                "-Dlog4j2.simplelogLevel=WARN",
                "-Dlog4j2.simplelogShowdatetime=true",
                "-cp",
                System.getProperty("java.class.path"),
                ClientMain.class.getName()));
        command.addAll(plan.toArguments());
        ProcessBuilder builder = new ProcessBuilder(command);
        Path errors = plan.historyFile().resolveSibling(plan.name() + ".stderr");
        builder.redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()));
        return new ClientProcess(plan.name(), builder.start());
    }

    public long pid() {
        return process.pid();
    }

    /** Waits until the client prints this answer. */
    public void awaitAnswer(String wanted, Duration limit) throws InterruptedException {
        if (!tryAwaitAnswer(wanted, limit)) {
            throw new ClusterException(name + " did not say " + wanted + " within " + limit.toSeconds() + " s");
        }
    }

    /** Returns false when the time is over. The client must then get no further request. */
    private boolean tryAwaitAnswer(String wanted, Duration limit) throws InterruptedException {
        CompletableFuture<String> answer =
                CompletableFuture.supplyAsync(this::readAnswer, task -> new Thread(task, name + "-answer").start());
        CountDownLatch answered = new CountDownLatch(1);
        var unused = answer.thenRun(answered::countDown);
        if (!Await.tryBlocking(limit, answered::await)) {
            return false;
        }
        if (!answer.join().equals(wanted)) {
            throw new ClusterException(name + " said \"" + answer.join() + "\" instead of " + wanted);
        }
        return true;
    }

    private String readAnswer() {
        try {
            return String.valueOf(answers.readLine());
        } catch (IOException e) {
            return "nothing: " + e.getMessage();
        }
    }

    /** The answer is {@code published}, once a new publish was acknowledged. */
    public void requestPublish() throws IOException {
        send("publish");
    }

    /** As {@link #requestPublish}, but first the client reconnects to its preferred server, if it is at another one. */
    public void requestReturn() throws IOException {
        send("return");
    }

    /** The writers finish, and subscribers acknowledge everything from now on. The answer is {@code stopped}. */
    public void requestStop() throws IOException {
        send("stop");
    }

    /** The JetStream consumers catch up, once the writers of all clients have stopped. The answer is {@code drained}. */
    public void requestDrain() throws IOException {
        send("drain");
    }

    /** Waits until all clients have reached {@link Quiescence}. Returns false when the time is over. */
    public static boolean tryAwaitRest(List<ClientProcess> clients, Duration limit)
            throws IOException, InterruptedException {
        for (ClientProcess client : clients) {
            client.send("rest");
        }
        for (ClientProcess client : clients) {
            if (!client.tryAwaitAnswer("resting", limit)) {
                return false;
            }
        }
        return true;
    }

    private void send(String order) throws IOException {
        orders.write(order + "\n");
        orders.flush();
    }

    /** As a crash of the client. */
    public void kill() {
        process.destroyForcibly();
    }

    @Override
    public void close() throws InterruptedException {
        try {
            send("quit");
        } catch (IOException e) {
            process.destroyForcibly(); // it is gone, or as good as gone
        }
        if (!Await.tryBlocking(QUIT_LIMIT, process::waitFor)) {
            process.destroyForcibly();
        }
    }
}
