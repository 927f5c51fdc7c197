package io.stanchion.node.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import java.sql.Connection;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@InSuite(Suite.MODES)
class SchemaIT {
    @ParameterizedTest
    @EnumSource
    void shouldNameWhatIsMissingAndCreateIt(SqlDialect dialect) throws Exception {
        TestDatabase database = TestDatabase.create(dialect);
        try (Connection connection = database.sqlSource().connect()) {
            Schema schema = new Schema(database.sqlSource(), connection);
            assertThat(schema.hasNoTables()).isTrue();
            assertThatThrownBy(schema::check).hasMessageContainingAll("no table ServerInfo", "--print-schema");

            schema.create();
            schema.check();
            assertThat(schema.isEmpty()).isTrue();
            assertThat(schema.messageBytesMax()).isGreaterThan(1 << 20);
            connection.rollback();

            database.execute(
                    "ALTER TABLE Clients DROP COLUMN proto", "INSERT INTO Channels (id, name) VALUES (1, 'a')");
            assertThatThrownBy(schema::check).hasMessageContainingAll("table Clients", "no column proto");
            assertThat(schema.isEmpty()).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldExplainWhyItCannotConnect(SqlDialect dialect) throws Exception {
        TestDatabase database = TestDatabase.create(dialect);
        String source = database.source();

        assertRefused(source.replace(database.name(), "missing"), "create the database");
        assertRefused(source.replace("" + database.port(), "" + LoopbackPorts.free(1)), "check that the database runs");
        if (dialect == SqlDialect.POSTGRES) {
            assertRefused(source.replace("user=stan", "user=other"), "check user and password");
            assertRefused(source.replace("sslmode=disable", ""), "write sslmode=disable");
        } else {
            assertRefused(source + "?tls=skip-verify", "write tls=false");
            SqlSource.parse("mysql", source + "?tls=preferred").connect().close();
        }
    }

    private static void assertRefused(String source, String remedy) {
        assertThatThrownBy(() -> SqlSource.parse("", source).connect())
                .hasMessageContaining(remedy)
                .hasMessageNotContaining(TestDatabase.PASSWORD);
    }
}
