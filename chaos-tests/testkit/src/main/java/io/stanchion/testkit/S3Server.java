package io.stanchion.testkit;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A real S3 server, SeaweedFS, with one bucket and one user, on loopback ports. It needs no test library while the program is installed, so
 * the benchmarks use it too. Thread-safe.
 */
public final class S3Server implements AutoCloseable {
    public static final String BUCKET = "stanchion";
    public static final String ACCESS_KEY_ID = "test-access-key";
    public static final String SECRET_ACCESS_KEY = "test-secret-key";

    /** Each has an HTTP port and a gRPC port. */
    private static final List<String> PARTS = List.of("s3", "filer", "volume", "master");

    private static final long POLL_MILLIS = 100;

    private final int port = LoopbackPorts.free(2 * PARTS.size() + 1);
    private final Path log;
    private final Process process;

    private S3Server(Path directory, String certificateFile, String keyFile) throws IOException {
        Files.writeString(directory.resolve("users.json"), """
                {"identities": [{"name": "test", "credentials": [{"accessKey": "%s", "secretKey": "%s"}], "actions": ["Admin"]}]}
                """.formatted(ACCESS_KEY_ID, SECRET_ACCESS_KEY));
        ProcessBuilder weed = ExternalProgram.SEAWEEDFS.command(
                "-logtostderr",
                "server",
                "-dir=" + directory,
                "-ip=127.0.0.1",
                "-master.peers=none",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=1000",
                "-volume.minFreeSpace=100MiB",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=users.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0");
        for (int i = 0; i < PARTS.size(); i++) {
            weed.command().add("-" + PARTS.get(i) + ".port=" + (port + 2 * i));
            weed.command().add("-" + PARTS.get(i) + ".port.grpc=" + (port + 2 * i + 1));
        }
        if (!certificateFile.isEmpty()) {
            weed.command()
                    .addAll(List.of(
                            "-s3.port.https=" + tlsPort(),
                            "-s3.cert.file=" + certificateFile,
                            "-s3.key.file=" + keyFile));
        }
        log = directory.resolve("weed.log");
        process = weed.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** Returns a server that stores objects. The caller deletes the directory afterwards. */
    public static S3Server start(Path directory) throws IOException, InterruptedException {
        return start(directory, "", "");
    }

    /** The server also listens at {@link #tlsPort}. */
    public static S3Server start(Path directory, String certificateFile, String keyFile)
            throws IOException, InterruptedException {
        S3Server server = new S3Server(Files.createDirectories(directory).toAbsolutePath(), certificateFile, keyFile);
        try {
            // The filer needs no signature, and creates the bucket with its first file.
            server.awaitSuccess("PUT", server.port + 2, "/buckets/" + BUCKET + "/ready");
            server.awaitSuccess("GET", server.port, "/status");
            return server;
        } catch (IOException | InterruptedException e) {
            server.close();
            throw e;
        }
    }

    private void awaitSuccess(String method, int httpPort, String path) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + Timeouts.TIMEOUT.toNanos();
        while (!succeeds(method, URI.create("http://127.0.0.1:" + httpPort + path))) {
            if (process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
                throw new IOException("SeaweedFS has not started:\n" + Files.readString(log));
            }
        }
    }

    private static boolean succeeds(String method, URI address) throws IOException {
        HttpURLConnection request = (HttpURLConnection) address.toURL().openConnection();
        try {
            request.setReadTimeout(Timeouts.TIMEOUT_MILLIS);
            request.setRequestMethod(method);
            if (method.equals("PUT")) {
                request.setDoOutput(true);
                request.getOutputStream().write(1);
            }
            return request.getResponseCode() / 100 == 2;
        } catch (IOException e) {
            return false;
        } finally {
            request.disconnect();
        }
    }

    /** The S3 port without TLS. */
    public int port() {
        return port;
    }

    public int tlsPort() {
        return port + 2 * PARTS.size();
    }

    /**
     * The entries of a block {@code tiered_storage} for such a server.
     *
     * @param port that of the server, or of a proxy before it
     */
    public static String settings(int port, String prefix) {
        return "url: \"s3://%s/%s\", endpoint: \"http://127.0.0.1:%d\", access_key_id: \"%s\", secret_access_key: \"%s\""
                .formatted(BUCKET, prefix, port, ACCESS_KEY_ID, SECRET_ACCESS_KEY);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
