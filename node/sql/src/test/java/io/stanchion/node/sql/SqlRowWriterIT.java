package io.stanchion.node.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.stanchion.proto.filestore.ClientInfo;
import io.stanchion.proto.filestore.SubState;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@InSuite(Suite.MODES)
class SqlRowWriterIT {
    private static final ChannelRow ORDERS = new ChannelRow(1, "orders", 5_000, Long.MAX_VALUE, 0, 0);

    private static ByteString record(int bytes) {
        return MsgProto.newBuilder()
                .setData(ByteString.copyFrom(new byte[bytes]))
                .build()
                .toByteString();
    }

    @ParameterizedTest
    @EnumSource
    void shouldApplyChangesInOrderAndOnlyWithTheCommit(SqlDialect dialect) throws Exception {
        TestDatabase database = TestDatabase.create(dialect).createOldSchema();
        SubState durable = SubState.newBuilder().setId(7).setLastSent(5_000).build();
        ClientInfo client = ClientInfo.newBuilder().setId("me").build();
        try (Connection connection = database.sqlSource().connect();
                SqlRowWriter writer = new SqlRowWriter(database.sqlSource(), connection, PayloadEncryption.NONE)) {
            for (int round = 0; round < 2; round++) {
                writer.putServerInfo("prod", "_STAN.discover");
                writer.putChannels(List.of(ORDERS));
                writer.putClients(List.of(client));
                writer.putSubscriptions(List.of(new SubscriptionRow(1, durable, SequenceRanges.of(1, 5_000))));
            }
            for (int sequence = 1; sequence <= 5_000; sequence++) {
                writer.addMessage(ORDERS, sequence, sequence, record(10));
            }
            writer.deleteMessages(1, 1, 10);
            writer.deleteMessages(1, 4_991, 5_000);
            writer.flush();
            assertThat(database.count("Channels")).isZero();
            connection.commit();

            assertThat(database.count("Messages")).isEqualTo(4_980);
            assertThat(database.count("SubsPending")).isEqualTo(3);
            assertThat(database.count("Clients")).isOne();

            writer.deleteChannel(1);
            writer.deleteClients(List.of("me"));
            writer.flush();
            connection.commit();
            assertThat(new Schema(database.sqlSource(), connection).isEmpty()).isTrue();
        }
    }

    @Test
    void shouldThrowAnSqlExceptionIfTheDatabaseEndsTheConnectionDuringABatch() throws Exception {
        TestDatabase database = TestDatabase.create(SqlDialect.POSTGRES).createOldSchema();
        database.execute("ALTER TABLE Messages ADD CHECK (pg_terminate_backend(pg_backend_pid()))");
        try (Connection connection = database.sqlSource().connect();
                SqlRowWriter writer = new SqlRowWriter(database.sqlSource(), connection, PayloadEncryption.NONE)) {
            writer.addMessage(ORDERS, 1, 1, record(10));
            writer.addMessage(ORDERS, 2, 2, record(10));

            assertThatThrownBy(writer::flush).isInstanceOf(SQLException.class);
            assertThat(connection.isClosed()).isTrue();
        }
    }

    @Test
    void shouldStoreTheLargestMessageThatItAcceptsEvenIfEveryByteIsEscaped() throws Exception {
        TestDatabase database = TestDatabase.create(SqlDialect.MYSQL);
        try (Connection connection = database.sqlSource().connect()) {
            Schema schema = new Schema(database.sqlSource(), connection);
            schema.create();
            try (SqlRowWriter writer = new SqlRowWriter(database.sqlSource(), connection, PayloadEncryption.NONE)) {
                writer.addMessage(ORDERS, 1, 1, record((int) schema.messageBytesMax() - 32));
                writer.flush();
                connection.commit();
            }
        }
        assertThat(database.count("Messages WHERE LENGTH(data) = size")).isOne();
    }

    @Test
    void shouldRefuseAMessageThatMySqlsBlobCannotHold() throws Exception {
        TestDatabase database = TestDatabase.create(SqlDialect.MYSQL).createOldSchema();
        try (Connection connection = database.sqlSource().connect();
                SqlRowWriter writer = new SqlRowWriter(database.sqlSource(), connection, PayloadEncryption.NONE)) {
            assertThatThrownBy(() -> writer.addMessage(ORDERS, 1, 1, record(65_535)))
                    .hasMessageContainingAll("at most 65535", "LONGBLOB");
        }
    }
}
