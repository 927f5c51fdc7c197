package io.stanchion.node.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.stanchion.node.it.RawNatsClient.RawMessage;
import java.io.IOException;

/**
 * The backup of one stream, taken and restored as the {@code nats} command does it.
 *
 * @param description the configuration and the state, as JSON fields
 */
record StreamArchive(String name, String description, ByteString data) {
    private static final int CHUNK_BYTES = 64 << 10;

    static StreamArchive of(JetStreamClient js, String name) throws IOException {
        JetStreamInbox chunks = js.newInbox();
        JsonNode response = js.api(
                        "STREAM.SNAPSHOT." + name, "'window_size':1,'deliver_subject':'" + chunks.subject() + "'")
                .succeeds()
                .json();
        ByteString data = ByteString.EMPTY;
        while (true) {
            RawMessage chunk = RawNatsClient.take(chunks.queue(), "a chunk");
            if (chunk.payload().size() == chunk.headerBytes()) {
                assertThat(chunk.payload().toStringUtf8().strip()).isIn("", "NATS/1.0 204");
                return new StreamArchive(
                        name, "'config':" + response.get("config") + ",'state':" + response.get("state"), data);
            }
            data = data.concat(chunk.payload());
            if (!chunk.reply().isEmpty()) {
                js.send(chunk.reply(), null, "");
            }
        }
    }

    StreamArchive with(ByteString other) {
        return new StreamArchive(name, description, other);
    }

    JsonReply begin(JetStreamClient js) throws IOException {
        return js.api("STREAM.RESTORE." + name, description);
    }

    /** Returns the last response, or the first error. */
    JsonReply restore(JetStreamClient js) throws IOException {
        return send(js, begin(js).text("/deliver_subject"));
    }

    JsonReply send(JetStreamClient js, String subject) throws IOException {
        JetStreamInbox responses = js.newInbox();
        for (ByteString left = data; ; ) {
            ByteString chunk = left.substring(0, Math.min(left.size(), CHUNK_BYTES));
            left = left.substring(chunk.size());
            responses.nats().publish(subject, responses.subject(), chunk.toByteArray());
            JetStreamFrame response = responses.next();
            if (chunk.isEmpty() || !response.body().isEmpty()) {
                return response.json();
            }
        }
    }
}
