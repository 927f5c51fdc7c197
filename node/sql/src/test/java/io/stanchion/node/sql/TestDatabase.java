package io.stanchion.node.sql;

import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** One database of a {@link DatabaseServer}. MariaDB accepts any password. */
public record TestDatabase(SqlDialect dialect, int port, String name) implements AutoCloseable {
    public static final String PASSWORD = DatabaseServer.PASSWORD;

    /** Creates a database without tables, on a server that all tests of this JVM share. */
    public static TestDatabase create(SqlDialect dialect) throws IOException, InterruptedException, SQLException {
        return DatabaseServer.shared(dialect).newDatabase();
    }

    /** The setting {@code driver}. */
    public String driver() {
        return dialect.driver();
    }

    /** The setting {@code source}, which nats-streaming-server understands too. */
    public String source() {
        return dialect == SqlDialect.POSTGRES
                ? "host=127.0.0.1 port=%d dbname=%s user=%s password=%s sslmode=disable"
                        .formatted(port, name, DatabaseServer.USER, PASSWORD)
                : "%s:%s@tcp(127.0.0.1:%d)/%s".formatted(DatabaseServer.USER, PASSWORD, port, name);
    }

    public SqlSource sqlSource() {
        return SqlSource.parse(driver(), source());
    }

    /** Creates the tables with the column types of the old server's scripts: in MySQL, a message has at most 65 535 bytes. */
    public TestDatabase createOldSchema() throws SQLException {
        execute(Schema.statements(dialect).stream()
                .map(sql -> sql.replace("LONGBLOB", "BLOB").replaceFirst(" ENGINE=.*", ""))
                .toArray(String[]::new));
        return this;
    }

    /** Commits each statement. */
    public void execute(String... statements) throws SQLException {
        try (Connection connection = sqlSource().connect();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(true);
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Counts the rows of a table, whose name may be followed by a WHERE clause. */
    public long count(String table) throws SQLException {
        try (Connection connection = sqlSource().connect();
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SELECT COUNT(*) FROM " + table)) {
            result.next();
            return result.getLong(1);
        }
    }

    /** The files go with the server. Dropping a database would only cost time. */
    @Override
    public void close() {}
}
