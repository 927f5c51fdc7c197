package io.stanchion.gateway.jetstream.archive;

import static io.stanchion.gateway.jetstream.archive.InputBuffer.refuseIf;
import static io.stanchion.gateway.jetstream.archive.InputBuffer.sizeOf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.stanchion.gateway.jetstream.archive.InputBuffer.Underflow;
import io.stanchion.proto.jetstream.StoredMessage;
import java.io.IOException;

/**
 * Reads {@code stream.arc.s2}, the format of nats-server 2.15. It has an entry with the state, one for each consumer, one for each message, and an
 * empty one. An entry has five varints (name size, timestamp, sequence, headers size, data size), and then the name, the headers and the data.
 */
final class ArcReader extends FormatReader {
    static final ByteString MAGIC = ByteString.copyFromUtf8("NATSARC1");
    static final String STATE = "state.json";
    static final String CONSUMERS = "consumers/";

    private boolean hasState;
    private long consumersLeft;

    ArcReader(InputBuffer in, ArchiveSink sink) {
        super(in, sink);
    }

    @Override
    void readItem() throws Underflow, IOException {
        int nameBytes = sizeOf(in.readVarint(), SUBJECT_BYTES_MAX, "a subject");
        long timeNanos = CodedInputStream.decodeZigZag64(in.readVarint());
        long sequence = in.readVarint();
        long headersBytes = in.readVarint();
        long dataBytes = in.readVarint();
        ByteString name = in.read(nameBytes);
        if (!hasState || consumersLeft > 0) {
            refuseIf(sequence != 0 || headersBytes != 0, "the state of the stream or of a consumer is missing");
            readDocument(
                    name.toStringUtf8(),
                    in.readArray(sizeOf(dataBytes, DOCUMENT_BYTES_MAX, "the state of the stream or of a consumer")));
        } else if (sequence != 0) {
            readMessage(
                    StoredMessage.newBuilder()
                            .setSubject(name)
                            .setSequence(sequence)
                            .setTimeNanos(timeNanos),
                    headersBytes,
                    dataBytes);
        } else {
            refuseIf((nameBytes | timeNanos | headersBytes | dataBytes) != 0, "a message has no sequence");
            hasEnded = true;
        }
    }

    private void readDocument(String name, byte[] json) throws IOException {
        if (hasState) {
            refuseIf(!name.startsWith(CONSUMERS), "a consumer is missing");
            consumersLeft--;
            byte[] config = JsonFields.copyOf(json, "config");
            refuseIf(config.length > CONFIG_BYTES_MAX, "the configuration of a consumer has more than 512 KB");
            sink.onConsumer(
                    name.substring(CONSUMERS.length()),
                    config,
                    ConsumerPosition.readJson(JsonFields.copyOf(json, "state")));
        } else {
            refuseIf(!name.equals(STATE), "the archive does not begin with " + STATE);
            ArchivedState state = ArchivedState.read(json);
            hasState = true;
            consumersLeft = state.consumers();
            sink.onState(state);
        }
    }
}
