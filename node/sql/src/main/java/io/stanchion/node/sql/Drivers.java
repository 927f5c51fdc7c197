package io.stanchion.node.sql;

import io.stanchion.platform.FileOperations;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * The JDBC drivers on the class path, and those in the jars of one directory. The licences of the drivers for MariaDB and MySQL do not allow
 * us to bundle them. Thread-safe.
 */
final class Drivers {
    static final String VARIABLE = "STANCHION_SQL_DRIVERS";

    /** Those of this installation. */
    static final Drivers INSTALLED = new Drivers(
            System.getenv().getOrDefault(VARIABLE, "").isEmpty() // an empty path would be the working directory
                    ? Path.of(System.getProperty("stanchion.home", ""), "drivers")
                    : Path.of(System.getenv().getOrDefault(VARIABLE, "")),
            Drivers.class.getClassLoader());

    private final Path directory;
    private final ClassLoader classPath;
    private List<Path> loadedJars = List.of();
    private List<Driver> loaded = List.of();

    Drivers(Path directory, ClassLoader classPath) {
        this.directory = directory.toAbsolutePath();
        this.classPath = classPath;
    }

    /**
     * Returns the driver for the first target that has one. A jar that was added since the last call is found, too.
     *
     * @throws SQLException if there is none
     */
    synchronized Driver find(SqlDialect dialect, List<JdbcTarget> targets) throws SQLException {
        Driver known = among(loaded, targets);
        if (known == null) {
            load();
            known = among(loaded, targets);
        }
        if (known == null) {
            String jar = dialect == SqlDialect.MYSQL
                    ? "MariaDB Connector/J (mariadb-java-client-*.jar), which also serves MySQL,"
                    : "PostgreSQL's driver (postgresql-*.jar)";
            throw new SQLException("there is no JDBC driver for it; put " + jar + " into " + directory
                    + ", or name another directory in " + VARIABLE);
        }
        return known;
    }

    private static @Nullable Driver among(List<Driver> drivers, List<JdbcTarget> targets) throws SQLException {
        for (JdbcTarget target : targets) {
            for (Driver driver : drivers) {
                if (driver.acceptsURL(target.url())) {
                    return driver;
                }
            }
        }
        return null;
    }

    /** The class loader stays open: drivers load classes as long as they are used. */
    private void load() throws SQLException {
        try {
            List<Path> jars = jars();
            if (!loaded.isEmpty() && jars.equals(loadedJars)) {
                return;
            }
            URL[] urls = new URL[jars.size()];
            for (int i = 0; i < urls.length; i++) {
                urls[i] = jars.get(i).toUri().toURL();
            }
            loaded = ServiceLoader.load(Driver.class, new URLClassLoader(urls, classPath)).stream()
                    .map(ServiceLoader.Provider::get)
                    .toList();
            loadedJars = jars;
        } catch (IOException | ServiceConfigurationError | LinkageError e) {
            throw new SQLException("cannot load the JDBC drivers in " + directory + ": " + e, e);
        }
    }

    private List<Path> jars() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        return FileOperations.list(directory).stream()
                .filter(file -> file.toString().endsWith(".jar"))
                .sorted()
                .toList();
    }
}
