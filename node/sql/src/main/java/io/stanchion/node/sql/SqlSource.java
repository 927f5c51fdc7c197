package io.stanchion.node.sql;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A database, as the settings {@code driver} and {@code source} of nats-streaming-server name it. Immutable. No text of it has the password. */
public final class SqlSource {
    static final String NO_UNIX_SOCKETS =
            "the SQL source names a Unix socket, which JDBC cannot use; connect by TCP, with ";

    private static final Pattern JDBC_URL =
            Pattern.compile("jdbc:(postgresql|mariadb|mysql):(?://[\\w.:,\\[\\]-]*/[\\w-]*(?=\\?|$))?");
    private static final Pattern JDBC_PASSWORD = Pattern.compile("(?i)[?&](password)=([^&]*)");

    private final SqlDialect dialect;
    private final String name;

    /** Alternatives, for different drivers or in case the server has no TLS. */
    private final List<JdbcTarget> targets;

    SqlSource(SqlDialect dialect, String name, List<JdbcTarget> targets) {
        this.dialect = dialect;
        this.name = name;
        this.targets = List.copyOf(targets);
    }

    /**
     * Reads a data source name of Go's drivers, or a JDBC URL. For PostgreSQL, variables such as {@code PGPASSWORD} supply what is left out.
     *
     * @param driver {@code postgres} or {@code mysql}; empty to infer it from the source
     * @throws IllegalArgumentException if either is invalid. The message quotes no part of the source
     */
    public static SqlSource parse(String driver, String source) {
        return parse(driver, source.strip(), System.getenv());
    }

    static SqlSource parse(String driver, String source, Map<String, String> environment) {
        SqlDialect dialect = driver.isEmpty() ? infer(source) : SqlDialect.ofDriver(driver);
        if (source.startsWith("jdbc:")) {
            return ofJdbcUrl(dialect, source);
        }
        return dialect == SqlDialect.POSTGRES
                ? PostgresDsnParser.parse(source, environment)
                : MySqlDsnParser.parse(source);
    }

    private static SqlDialect infer(String source) {
        if (source.startsWith("jdbc:")) {
            return source.startsWith("jdbc:postgresql:") ? SqlDialect.POSTGRES : SqlDialect.MYSQL;
        }
        boolean isOfPostgres = PostgresDsnParser.isUrl(source) || source.matches("(?s)\\w+\\s*=.*") || source.isEmpty();
        return isOfPostgres ? SqlDialect.POSTGRES : SqlDialect.MYSQL;
    }

    /** The password becomes a property, because drivers quote the URL in errors. */
    private static SqlSource ofJdbcUrl(SqlDialect dialect, String url) {
        Matcher start = JDBC_URL.matcher(url);
        if (!start.lookingAt() || infer(url) != dialect) {
            throw new IllegalArgumentException(
                    "the JDBC URL is not for the driver " + dialect.driver() + "; it must begin with "
                            + (dialect == SqlDialect.POSTGRES ? "jdbc:postgresql:" : "jdbc:mariadb: or jdbc:mysql:"));
        }
        Matcher password = JDBC_PASSWORD.matcher(url);
        JdbcTarget target = new JdbcTarget(url, Map.of());
        if (password.find()) {
            String value = password.group(2);
            target = new JdbcTarget(
                    url.substring(0, password.start(1)) + url.substring(Math.min(url.length(), password.end() + 1)),
                    Map.of("password", start.group(1).equals("mariadb") ? value : JdbcTarget.unescape(value)));
        }
        return new SqlSource(dialect, start.group(), List.of(target));
    }

    public SqlDialect dialect() {
        return dialect;
    }

    List<JdbcTarget> targets() {
        return targets;
    }

    /**
     * Opens a connection without auto-commit, at the isolation level READ COMMITTED. Blocks for at most 10 s, or the source's timeout.
     *
     * @throws SQLException that names this source and, for common mistakes, the remedy
     */
    public Connection connect() throws SQLException {
        return connect(Drivers.INSTALLED);
    }

    Connection connect(Drivers drivers) throws SQLException {
        try {
            Connection connection = connect(drivers.find(dialect, targets));
            try {
                connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
                connection.setAutoCommit(false);
                return connection;
            } catch (SQLException e) {
                connection.close();
                throw e;
            }
        } catch (SQLException e) {
            throw new SQLException("cannot connect to " + name + ": " + reason(e) + remedy(e), e.getSQLState(), e);
        }
    }

    private Connection connect(Driver driver) throws SQLException {
        SQLException refusal = new SQLException("the driver does not accept the URL");
        for (JdbcTarget target : targets) {
            Properties properties = new Properties();
            properties.putAll(target.properties());
            try {
                if (driver.acceptsURL(target.url())) {
                    return driver.connect(target.url(), properties);
                }
            } catch (SQLException e) {
                if (!lacksTls(e)) {
                    throw e;
                }
                refusal = e;
            }
        }
        throw refusal;
    }

    private static boolean lacksTls(SQLException failure) {
        String message = reason(failure);
        return message.contains("does not support SSL") || message.contains("ssl not enabled");
    }

    private String remedy(SQLException failure) {
        String state = Objects.requireNonNullElse(failure.getSQLState(), "");
        if (lacksTls(failure)) {
            return "; turn TLS on there, or write "
                    + (dialect == SqlDialect.POSTGRES ? "sslmode=disable" : "tls=false");
        } else if (state.startsWith("28")) {
            return "; check user and password in the source";
        } else if (state.equals("3D000") || state.equals("42000")) {
            return "; create the database, or correct its name in the source";
        }
        return state.startsWith("08")
                ? "; check that the database runs, and the address and TLS options in the source"
                : "";
    }

    /** The database's own words for a failure, in one line. Those of a batch would quote its values. */
    public static String reason(SQLException failure) {
        SQLException first = Objects.requireNonNullElse(failure.getNextException(), failure);
        return String.valueOf(first.getMessage()).lines().findFirst().orElse("").replaceFirst("\\.$", "");
    }

    /** User, address and database, such as {@code postgres://stan@db:5432/stan}. */
    @Override
    public String toString() {
        return name;
    }
}
