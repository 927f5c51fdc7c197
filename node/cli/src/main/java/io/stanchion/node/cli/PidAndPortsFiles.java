package io.stanchion.node.cli;

import com.fasterxml.jackson.core.JsonGenerator;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.wire.Json;
import io.stanchion.node.config.NodeConfig.RunFiles;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.io.IoErrors;
import io.stanchion.node.lifecycle.ListenAddresses;
import io.stanchion.node.lifecycle.ListenAddresses.LinkPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files that tell scripts about this process: its ID, from the beginning, and the ports that it listens on, while clients are accepted. The
 * files are deleted when the process exits normally. Thread-safe.
 */
final class PidAndPortsFiles implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PidAndPortsFiles.class);
    private static final String PID_FILE = "pid_file";
    private static final String PORTS_FILE_DIR = "ports_file_dir";
    private static final RunFiles NONE = new RunFiles("", "");

    private final ProgramName program;
    private final long pid = ProcessHandle.current().pid();
    private final Object changing = new Object();

    // Guarded by the lock
    private RunFiles present = NONE;
    private String ports = "";

    /**
     * @param program the program that this process runs as: test harnesses written for nats-streaming-server look for the name of its
     *     executable
     */
    PidAndPortsFiles(ProgramName program) {
        this.program = program;
    }

    /** Writes the files that are wanted now, and deletes the others. */
    void replace(RunFiles wanted) throws IOException {
        checkDirectories(wanted);
        synchronized (changing) {
            RunFiles before = present;
            present = wanted;
            if (!wanted.pidFile().isEmpty()) {
                write(Path.of(wanted.pidFile()), PID_FILE, Long.toString(pid));
            }
            writePorts();
            if (!before.pidFile().equals(wanted.pidFile())) {
                delete(before.pidFile(), Path.of(before.pidFile()));
            }
            if (!before.portsDirectory().equals(wanted.portsDirectory())) {
                delete(before.portsDirectory(), portsFile(before));
            }
        }
    }

    /** Called when clients are accepted: scripts that wait for the ports file may connect. */
    void showPorts(ListenAddresses listeners) throws IOException {
        synchronized (changing) {
            ports = json(listeners);
            writePorts();
        }
    }

    /** Called when clients are no longer accepted. */
    void hidePorts() throws IOException {
        synchronized (changing) {
            ports = "";
            delete(present.portsDirectory(), portsFile(present));
        }
    }

    private void writePorts() throws IOException {
        if (!ports.isEmpty() && !present.portsDirectory().isEmpty()) {
            write(portsFile(present), PORTS_FILE_DIR, ports);
        }
    }

    private Path portsFile(RunFiles files) {
        return Path.of(files.portsDirectory(), program.serverName() + "_" + pid + ".ports");
    }

    private static void delete(String key, Path file) throws IOException {
        if (!key.isEmpty()) {
            Files.deleteIfExists(file);
        }
    }

    /**
     * Before anything else runs: a node should not join its cluster and then leave because of one of these.
     *
     * @throws IOException naming the setting, if the directory of a file does not exist
     */
    static void checkDirectories(RunFiles wanted) throws IOException {
        if (!wanted.pidFile().isEmpty()) {
            Path file = path(PID_FILE, wanted.pidFile());
            checkDirectory(PID_FILE, file, file.toAbsolutePath().getParent());
        }
        if (!wanted.portsDirectory().isEmpty()) {
            Path directory = path(PORTS_FILE_DIR, wanted.portsDirectory());
            checkDirectory(PORTS_FILE_DIR, directory, directory);
        }
    }

    private static Path path(String key, String text) throws IOException {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new IOException(key + ": this cannot be the name of a file", e);
        }
    }

    private static void checkDirectory(String key, Path value, @Nullable Path parent) throws IOException {
        if (parent == null || !Files.exists(parent)) {
            throw new IOException(key + ": cannot write to " + value + ": the directory does not exist; create it");
        } else if (!Files.isDirectory(parent)) {
            throw new IOException(key + ": cannot write to " + value + ": " + parent + " is a file, not a directory");
        }
    }

    private static void write(Path file, String key, String text) throws IOException {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new IOException(key + ": cannot write " + file + ": " + IoErrors.ofWriting(e), e);
        }
        // Monitoring agents run as other users, and the umask of a node excludes those. Devices such as /dev/stdout
        // keep their modes.
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && !file.toFile().setReadable(true, false)) {
            log.info("{}: cannot make {} readable for all users; check its owner", key, file);
        }
    }

    private static String json(ListenAddresses listeners) {
        return Json.compact(json -> {
            writeUrls(json, "nats", "nats", listeners.clients());
            if (!listeners.monitors().isEmpty()) {
                writeUrls(json, "monitoring", listeners.areMonitorsSecure() ? "https" : "http", listeners.monitors());
            }
            if (!listeners.webSockets().isEmpty()) {
                writeUrls(json, "websocket", listeners.areWebSocketsSecure() ? "wss" : "ws", listeners.webSockets());
            }
            for (LinkPort link : listeners.links()) {
                writeUrls(json, fieldOf(link.protocol()), link.isSecure() ? "tls" : "nats", link.addresses());
            }
        });
    }

    private static String fieldOf(LinkProtocol protocol) {
        return switch (protocol) {
            case LEAF -> "leafnodes";
            case SUPER_CLUSTER -> "gateway";
            case ROUTE -> "cluster";
        };
    }

    private static void writeUrls(JsonGenerator json, String field, String scheme, List<String> addresses)
            throws IOException {
        json.writeArrayFieldStart(field);
        for (String address : addresses) {
            json.writeString(scheme + "://" + address);
        }
        json.writeEndArray();
    }

    @Override
    public void close() throws IOException {
        replace(NONE);
    }
}
