package io.stanchion.node.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** The tables of the SQL store of nats-streaming-server in one database. The database may have other tables, too. */
public final class Schema {
    /** The order of the columns matters: the old server inserts messages without naming them. */
    private static final List<Table> TABLES = List.of(
            new Table(
                    "ServerInfo",
                    "uniquerow",
                    "",
                    "uniquerow INTEGER DEFAULT 1, id VARCHAR(1024), proto BYTES, version INTEGER"),
            new Table("Clients", "id", "", "id VARCHAR(1024), hbinbox TEXT, proto BYTES"),
            new Table(
                    "Channels",
                    "id",
                    "Idx_ChannelsName name",
                    "id INTEGER, name VARCHAR(1024) NOT NULL, maxseq SEQUENCE DEFAULT 0, maxmsgs INTEGER DEFAULT 0,"
                            + " maxbytes BIGINT DEFAULT 0, maxage BIGINT DEFAULT 0, deleted BOOL DEFAULT FALSE"),
            new Table(
                    "Messages",
                    "id, seq",
                    "Idx_MsgsTimestamp timestamp",
                    "id INTEGER, seq SEQUENCE, timestamp BIGINT, size INTEGER, data BYTES"),
            new Table(
                    "Subscriptions",
                    "id, subid",
                    "",
                    "id INTEGER, subid SEQUENCE, lastsent SEQUENCE DEFAULT 0, proto BYTES, deleted BOOL DEFAULT FALSE"),
            new Table(
                    "SubsPending",
                    "subid, ROW",
                    "Idx_SubsPendingSeq seq",
                    "subid SEQUENCE, ROW SEQUENCE, seq SEQUENCE DEFAULT 0, lastsent SEQUENCE DEFAULT 0, pending BYTES, acks BYTES"),
            new Table("StoreLock", "", "", "id VARCHAR(30), tick SEQUENCE DEFAULT 0"));

    /** SQL states of PostgreSQL and of MySQL. */
    private static final Set<String> NO_SUCH_TABLE = Set.of("42P01", "42S02");

    /** PostgreSQL's limit for a value is 1 GB. */
    private static final long POSTGRES_BYTES_MAX = 1_000_000_000;

    /** What a statement needs besides the message. */
    private static final int STATEMENT_BYTES = 1024;

    private final SqlSource source;
    private final Connection connection;

    /**
     * @param index its name and its column; empty if there is none
     * @param columns with the words BYTES, SEQUENCE and ROW for what depends on the dialect
     */
    private record Table(String name, String key, String index, String columns) {
        List<String> columnNames() {
            return Arrays.stream(columns.split(", ", -1))
                    .map(column -> column.substring(0, column.indexOf(' ')).toLowerCase(Locale.ROOT))
                    .toList();
        }

        /** MySQL indexes only a prefix of long texts, and by default ignores their case. */
        List<String> statements(SqlDialect dialect) {
            boolean isMySql = dialect == SqlDialect.MYSQL;
            String prefix = isMySql ? "(256)" : "";
            String primaryKey =
                    key.isEmpty() ? "" : ", PRIMARY KEY (" + key + (name.equals("Clients") ? prefix : "") + ")";
            String definition = (columns + primaryKey)
                    .replace("BYTES", dialect.bytesType())
                    .replace("SEQUENCE", dialect.sequenceType())
                    .replace("ROW", dialect.rowColumn());
            String create = "CREATE TABLE " + name + " (" + definition + ")"
                    + (isMySql ? " ENGINE=InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin" : "");
            if (index.isEmpty()) {
                return List.of(create);
            }
            String column = name.equals("Channels") ? prefix : "";
            return List.of(create, "CREATE INDEX " + index.replace(" ", " ON " + name + " (") + column + ")");
        }
    }

    /** @param connection of this source. The methods that look for tables roll its transaction back */
    public Schema(SqlSource source, Connection connection) {
        this.source = source;
        this.connection = connection;
    }

    /** The statements that create all tables. */
    public static List<String> statements(SqlDialect dialect) {
        return TABLES.stream()
                .flatMap(table -> table.statements(dialect).stream())
                .toList();
    }

    /** Whether none of the tables exists. */
    boolean hasNoTables() throws SQLException {
        for (Table table : TABLES) {
            if (columnsOf(table).isPresent()) {
                return false;
            }
        }
        return true;
    }

    /** Creates the tables that are missing, and commits. */
    public void create() throws SQLException {
        for (Table table : TABLES) {
            if (columnsOf(table).isEmpty()) {
                create(table);
            }
        }
    }

    private void create(Table table) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : table.statements(source.dialect())) {
                statement.execute(sql);
            }
            connection.commit();
        } catch (SQLException e) {
            throw new SQLException(
                    "cannot create table " + table.name + " in " + source + ": " + SqlSource.reason(e)
                            + "; let an administrator run the statements that " + printCommand() + " prints",
                    e.getSQLState(),
                    e);
        }
    }

    /** @throws SQLException if a table or a column is missing, or the user may not read it */
    public void check() throws SQLException {
        for (Table table : TABLES) {
            List<String> present = columnsOf(table)
                    .orElseThrow(() -> new SQLException(source + " has no table " + table.name
                            + "; correct the source, or create the tables with the statements that " + printCommand()
                            + " prints"));
            for (String column : table.columnNames()) {
                if (!present.contains(column)) {
                    throw new SQLException("table " + table.name + " of " + source + " has no column " + column
                            + "; add it as " + printCommand() + " shows it, or correct the source");
                }
            }
        }
    }

    private String printCommand() {
        return "\"stanchion export --print-schema --sql-driver "
                + source.dialect().driver() + "\"";
    }

    /** A query finds the table by the same rules as all later statements, unlike the catalog. */
    private Optional<List<String>> columnsOf(Table table) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet none = statement.executeQuery("SELECT * FROM " + table.name + " WHERE 1 = 0")) {
            ResultSetMetaData columns = none.getMetaData();
            List<String> names = new ArrayList<>();
            for (int i = 1; i <= columns.getColumnCount(); i++) {
                names.add(columns.getColumnName(i).toLowerCase(Locale.ROOT));
            }
            return Optional.of(names);
        } catch (SQLException e) {
            if (NO_SUCH_TABLE.contains(String.valueOf(e.getSQLState()))) {
                return Optional.empty();
            }
            throw new SQLException(
                    "cannot read table " + table.name + " of " + source + ": " + SqlSource.reason(e)
                            + "; check the privileges of the user",
                    e.getSQLState(),
                    e);
        } finally {
            if (!connection.isClosed()) {
                connection.rollback();
            }
        }
    }

    /** Whether there is no channel, message, subscription or client. A server that was only started leaves none. */
    public boolean isEmpty() throws SQLException {
        for (String table : List.of("Channels", "Messages", "Subscriptions", "SubsPending", "Clients")) {
            if (number("SELECT COUNT(*) FROM (SELECT 1 AS one FROM " + table + " LIMIT 1) t") > 0) {
                return false;
            }
        }
        return true;
    }

    /** The size of the largest encoded message that the database stores. MySQL may cut off a larger one without an error. */
    public long messageBytesMax() throws SQLException {
        if (source.dialect() == SqlDialect.POSTGRES) {
            return POSTGRES_BYTES_MAX;
        }
        long column = number("SELECT MIN(character_octet_length) FROM information_schema.columns"
                + " WHERE table_schema = DATABASE() AND table_name = 'Messages' AND column_name = 'data'");
        long packet = number("SELECT @@max_allowed_packet") - STATEMENT_BYTES;
        return Math.min(column, packet / 2); // a driver may escape every byte
    }

    private long number(String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            return result.next() ? result.getLong(1) : 0;
        }
    }
}
