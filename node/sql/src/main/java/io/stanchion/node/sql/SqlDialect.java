package io.stanchion.node.sql;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The differences between the databases that nats-streaming-server supports. */
public enum SqlDialect {
    POSTGRES("postgres", "BYTEA", "BIGINT", "row"),
    /** Also MariaDB. A BLOB holds only 65 535 bytes. */
    MYSQL("mysql", "LONGBLOB", "BIGINT UNSIGNED", "`row`");

    private final String driver;
    private final String bytesType;
    private final String sequenceType;
    private final String rowColumn;

    SqlDialect(String driver, String bytesType, String sequenceType, String rowColumn) {
        this.driver = driver;
        this.bytesType = bytesType;
        this.sequenceType = sequenceType;
        this.rowColumn = rowColumn;
    }

    /** @throws IllegalArgumentException if this is no {@link #driver} */
    public static SqlDialect ofDriver(String driver) {
        return Arrays.stream(values())
                .filter(dialect -> dialect.driver.equalsIgnoreCase(driver))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "unknown SQL driver; write postgres, or mysql for MySQL and MariaDB"));
    }

    /** The name in the settings of nats-streaming-server. */
    public String driver() {
        return driver;
    }

    /** The column type for bytes of any length. */
    String bytesType() {
        return bytesType;
    }

    /** The column type for sequences. */
    String sequenceType() {
        return sequenceType;
    }

    /** The column {@code row} of SubsPending, which is a reserved word in MySQL. */
    String rowColumn() {
        return rowColumn;
    }

    /** A statement that inserts a row, or updates the one with the same key. Its parameters are the keys, then the other columns. */
    String upsert(String table, List<String> keys, List<String> others) {
        List<String> columns = Stream.concat(keys.stream(), others.stream()).toList();
        String insert = "INSERT INTO " + table + " (" + String.join(", ", columns) + ") VALUES ("
                + String.join(", ", Collections.nCopies(columns.size(), "?")) + ")";
        return switch (this) {
            case POSTGRES ->
                insert + " ON CONFLICT (" + String.join(", ", keys) + ") DO UPDATE SET "
                        + assignments(others, column -> "EXCLUDED." + column);
            case MYSQL ->
                insert + " ON DUPLICATE KEY UPDATE " + assignments(others, column -> "VALUES(" + column + ")");
        };
    }

    private static String assignments(List<String> columns, UnaryOperator<String> value) {
        return columns.stream()
                .map(column -> column + " = " + value.apply(column))
                .collect(Collectors.joining(", "));
    }
}
