package io.stanchion.gateway.jetstream.archive;

import static io.stanchion.gateway.jetstream.archive.InputBuffer.refuseIf;
import static io.stanchion.gateway.jetstream.archive.InputBuffer.sizeOf;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.jetstream.archive.InputBuffer.Underflow;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.jetstream.StoredMessage;
import java.io.IOException;

/** Parses the decompressed content of an archive. Both formats have the subject, the headers and the data of a message in this order. */
abstract sealed class FormatReader permits ArcReader, TarReader {
    /** Of the state of a stream or a consumer. */
    static final int DOCUMENT_BYTES_MAX = 8 << 20;

    static final int CONFIG_BYTES_MAX = 512 << 10;

    static final int SUBJECT_BYTES_MAX = 65_535;

    /** A source adds a header to the 64 KB that a publisher may send. */
    private static final int HEADERS_BYTES_MAX = 128 << 10;

    /** The program tar fills its last record with zeros. */
    private static final int PADDING_BYTES_MAX = 64 << 10;

    final InputBuffer in;
    final ArchiveSink sink;
    boolean hasEnded;

    /** To be skipped before the next item. */
    long ignoredBytes;

    /** The subjects, headers and data of the messages so far. */
    long messageBytes;

    private int largeBytesLeft;
    private int paddingBytes;

    FormatReader(InputBuffer in, ArchiveSink sink) {
        this.in = in;
        this.sink = sink;
    }

    abstract void readItem() throws Underflow, IOException;

    final void step() throws Underflow, IOException {
        if (largeBytesLeft > 0) {
            ByteString chunk = in.read(Math.min(largeBytesLeft, LargeMessageUpload.CHUNK_BYTES));
            largeBytesLeft -= chunk.size();
            sink.onChunk(chunk);
        } else if (ignoredBytes > 0) {
            ignoredBytes -= in.skipSome(ignoredBytes);
        } else if (hasEnded) {
            refuseIf(
                    in.readLittleEndian(1) != 0 || ++paddingBytes > PADDING_BYTES_MAX,
                    "data follows the end of the archive");
        } else {
            readItem();
        }
    }

    /** Reads the headers and the data of a message whose other fields are set. */
    final void readMessage(StoredMessage.Builder message, long headersBytes, long dataBytes)
            throws Underflow, IOException {
        int headers = sizeOf(headersBytes, HEADERS_BYTES_MAX, "a header block");
        int data = sizeOf(dataBytes, LargeMessageReference.DATA_BYTES_MAX, "a message");
        int inline = data > LargeMessageReference.INLINE_BYTES_MAX ? 0 : data;
        in.require(headers + inline);
        sink.onMessage(
                message.setHeaders(in.read(headers)).setData(in.read(inline)).build(), data);
        largeBytesLeft = data - inline;
        messageBytes += (long) message.getSubject().size() + headers + data;
    }
}
