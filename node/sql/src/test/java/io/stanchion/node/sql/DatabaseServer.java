package io.stanchion.node.sql;

import io.stanchion.raftsm.store.Directories;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Signals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A real PostgreSQL or MariaDB in a temporary directory, on a loopback port. Tests are skipped if it is not installed. */
public final class DatabaseServer implements AutoCloseable {
    static final String USER = "stan";

    /** With characters that mean something in a data source name. */
    static final String PASSWORD = "s3cr@t/:+pw";

    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");
    private static final Map<SqlDialect, DatabaseServer> SHARED = new EnumMap<>(SqlDialect.class);

    private final SqlDialect dialect;
    private final int port = LoopbackPorts.free(1);
    private final Path directory = Files.createTempDirectory("stanchion-database-");
    private final Path data = directory.resolve("data");
    private final List<String> options;
    private final AtomicInteger databases = new AtomicInteger();
    private @Nullable ChildProcess process;

    private DatabaseServer(SqlDialect dialect, List<String> options) throws IOException {
        this.dialect = dialect;
        this.options = options;
    }

    /** Starts a server of its own, with further arguments. */
    public static DatabaseServer start(SqlDialect dialect, String... options) throws IOException, InterruptedException {
        DatabaseServer server = new DatabaseServer(dialect, List.of(options));
        boolean isRunning = false;
        try {
            server.initialize();
            server.restart();
            isRunning = true;
            return server;
        } finally {
            if (!isRunning) {
                server.close();
            }
        }
    }

    /** The server that all tests of this JVM use. It ends with the JVM. */
    static synchronized DatabaseServer shared(SqlDialect dialect) throws IOException, InterruptedException {
        if (!SHARED.containsKey(dialect)) {
            DatabaseServer server = start(dialect);
            Runtime.getRuntime().addShutdownHook(new Thread(server::close));
            SHARED.put(dialect, server);
        }
        return SHARED.get(dialect);
    }

    private void initialize() throws IOException, InterruptedException {
        if (dialect == SqlDialect.MYSQL) {
            Files.createDirectory(data); // without system tables, which take seconds to create
            return;
        }
        Path password = Files.writeString(directory.resolve("password"), PASSWORD);
        if (IS_ROOT) {
            ChildProcess.run(new ProcessBuilder("chown", "-R", "nobody", directory.toString()));
        }
        ProcessBuilder initdb = postgres("initdb");
        initdb.command()
                .addAll(List.of(
                        "-U", USER, "--pwfile=" + password, "-A", "md5", "-E", "UTF8", "--no-locale", "--no-sync"));
        ChildProcess.run(initdb);
    }

    /** PostgreSQL refuses to run as root. */
    private ProcessBuilder postgres(String program) throws IOException {
        Path server =
                Path.of(ExternalProgram.POSTGRES.command().command().get(0)).toRealPath();
        List<String> command = new ArrayList<>(IS_ROOT ? List.of("setpriv", "--reuid=nobody") : List.of());
        command.addAll(List.of(server.resolveSibling(program).toString(), "-D", data.toString()));
        return new ProcessBuilder(command).directory(directory.toFile());
    }

    private ProcessBuilder command() throws IOException {
        if (dialect == SqlDialect.POSTGRES) {
            ProcessBuilder command = postgres("postgres");
            command.command()
                    .addAll(List.of("-h", "127.0.0.1", "-p", "" + port, "-k", "", "-c", "shared_buffers=32MB"));
            return command;
        }
        return ExternalProgram.MARIADB.command(
                "--no-defaults",
                "--user=" + System.getProperty("user.name"),
                "--datadir=" + data,
                "--tmpdir=" + directory, // a server that starts deletes all temporary tables there
                "--socket=" + directory.resolve("socket"),
                "--bind-address=127.0.0.1",
                "--port=" + port,
                "--skip-grant-tables",
                "--innodb-buffer-pool-size=32M",
                "--innodb-log-file-size=16M");
    }

    /** Starts the server again after {@link #stop}, with its data and on its port. Blocks until it accepts connections. */
    public void restart() throws IOException {
        ProcessBuilder command = command();
        command.command().addAll(options);
        ChildProcess started = new ChildProcess(command);
        process = started;
        started.awaitOutput(dialect == SqlDialect.POSTGRES ? "ready to accept connections" : "ready for connections");
    }

    /** Ends the server with all connections. PostgreSQL ends as in a crash; MariaDB could not recover before its first checkpoint. */
    public void stop() throws IOException, InterruptedException {
        ChildProcess running = process;
        process = null;
        if (running != null) {
            if (running.isAlive()) {
                Signals.send(dialect == SqlDialect.POSTGRES ? "QUIT" : "TERM", running.pid());
            }
            running.close();
        }
    }

    /** Creates a database without tables. */
    public TestDatabase newDatabase() throws SQLException {
        String name = "test" + databases.incrementAndGet();
        new TestDatabase(dialect, port, dialect == SqlDialect.POSTGRES ? "postgres" : "information_schema")
                .execute("CREATE DATABASE " + name);
        return new TestDatabase(dialect, port, name);
    }

    @Override
    public void close() {
        try {
            stop();
            Directories.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
