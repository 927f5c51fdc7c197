package io.stanchion.node.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.it.RawNatsClient.RawMessage;
import java.util.List;

/**
 * A message or a status, as a JetStream client receives it.
 *
 * @param headerBlock empty if there is none
 */
record JetStreamFrame(String subject, String reply, String headerBlock, String body) {
    private static final String VERSION = "NATS/1.0";

    static JetStreamFrame of(RawMessage raw) {
        return new JetStreamFrame(
                raw.subject(),
                raw.reply(),
                raw.payload().substring(0, raw.headerBytes()).toStringUtf8(),
                raw.payload().substring(raw.headerBytes()).toStringUtf8());
    }

    /** Such as {@code 404 No Messages}; empty for a message. */
    String status() {
        return headerBlock
                .lines()
                .findFirst()
                .orElse(VERSION)
                .substring(VERSION.length())
                .strip();
    }

    /** Empty if there is no such header. */
    String header(String name) {
        return headerBlock
                .lines()
                .filter(line -> line.startsWith(name + ":"))
                .map(line -> line.substring(name.length() + 1).strip())
                .findFirst()
                .orElse("");
    }

    JetStreamFrame hasStatus(String expected) {
        assertThat(status()).as("status of %s", this).isEqualTo(expected);
        assertThat(body).isEmpty();
        return this;
    }

    JetStreamFrame hasHeader(String name, Object expected) {
        assertThat(header(name)).as("%s of %s", name, this).isEqualTo(expected.toString());
        return this;
    }

    /** Asserts that this is that delivery of that message of the stream. */
    JetStreamFrame isDelivery(long sequence, long deliveries) {
        assertThat(List.of(sequence(), deliveries()))
                .as("sequence and deliveries of %s", this)
                .containsExactly(sequence, deliveries);
        return this;
    }

    JsonReply json() {
        assertThat(status()).as("status instead of JSON").isEmpty();
        return JsonReply.parse(body);
    }

    long deliveries() {
        return ackToken(4);
    }

    /** In the stream. */
    long sequence() {
        return ackToken(5);
    }

    private long ackToken(int index) {
        String[] tokens = reply.split("\\.", -1);
        assertThat(tokens).as("ack subject of %s", this).hasSize(9).startsWith("$JS", "ACK");
        return Long.parseLong(tokens[index]);
    }

    /** As {@code max_bytes} of a pull request counts it. */
    int size() {
        return subject.length() + reply.length() + headerBlock.length() + body.length();
    }
}
