package io.stanchion.node.sql;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;

/**
 * What the columns of a database can hold.
 *
 * @param messageBytesMax of an encoded message
 * @param isUnicode if not, only ASCII text is certain to be stored unchanged
 */
record ColumnLimits(long messageBytesMax, boolean isUnicode) {
    /** The columns hold 1 024 characters. But PostgreSQL counts bytes in an index, and also in a column with the encoding SQL_ASCII. */
    private static final int NAME_BYTES_MAX = 1_024;

    static ColumnLimits of(SqlConnection connection) throws SQLException {
        String query = connection.source().dialect() == SqlDialect.POSTGRES
                ? "SELECT current_setting('server_encoding') IN ('UTF8', 'SQL_ASCII')"
                : "SELECT character_set_name = 'utf8mb4' FROM information_schema.columns WHERE table_schema = DATABASE()"
                        + " AND ((table_name = 'Channels' AND column_name = 'name') OR (table_name = 'Clients' AND column_name = 'hbinbox'))";
        return new ColumnLimits(
                new Schema(connection.source(), connection.jdbc()).messageBytesMax(),
                !connection.list(query, row -> row.getBoolean(1)).contains(false));
    }

    /** Whether a text column can hold this name. PostgreSQL stores no NUL character. */
    boolean canStore(String name) {
        boolean isAscii = true;
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c == 0 || (c > 127 && !isUnicode)) {
                return false;
            }
            isAscii &= c <= 127;
        }
        return (isAscii ? name.length() : name.getBytes(StandardCharsets.UTF_8).length) <= NAME_BYTES_MAX;
    }
}
