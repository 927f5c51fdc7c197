package io.stanchion.systemtests.sql;

import io.stanchion.node.sql.TestDatabase;
import io.stanchion.proto.stan.MsgProto;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Reads the tables of nats-streaming-server as a test needs them. */
record SqlTables(TestDatabase database) {
    /** The block that names this database in {@code streaming}. */
    String setting(String block) {
        return "%s { driver: %s, source: \"%s\" }".formatted(block, database.driver(), database.source());
    }

    /** Each as its sequence and its text: "1a". */
    List<String> messages(String channel) throws SQLException, IOException {
        String query = "SELECT m.data FROM Messages m JOIN Channels c ON c.id = m.id WHERE NOT c.deleted AND c.name = '"
                + channel + "' ORDER BY m.seq";
        List<String> messages = new ArrayList<>();
        try (Connection connection = database.sqlSource().connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            while (rows.next()) {
                MsgProto message = MsgProto.parseFrom(rows.getBytes(1));
                messages.add(message.getSequence() + message.getData().toStringUtf8());
            }
        }
        return messages;
    }
}
