package io.stanchion.gateway.core;

import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;

/**
 * The format of the messages in a {@link MessagePage} of JetStream. Each has a subject, an ack subject and headers of its own:
 *
 * <pre>
 * three lengths of 4 bytes each | stored subject | ack subject | header block | payload
 * </pre>
 */
public final class JetStreamPageFormat {
    public static final int LENGTHS_BYTES = 3 * Integer.BYTES;

    private JetStreamPageFormat() {}

    /** Begins a message at this offset. Returns the offset of its subject. */
    public static int writeLengths(byte[] page, int start, int subjectBytes, int replyBytes, int headerBytes) {
        writeInt(page, start, subjectBytes);
        writeInt(page, start + Integer.BYTES, replyBytes);
        writeInt(page, start + 2 * Integer.BYTES, headerBytes);
        return start + LENGTHS_BYTES;
    }

    public static int subjectBytes(byte[] page, int start) {
        return readInt(page, start);
    }

    public static int replyBytes(byte[] page, int start) {
        return readInt(page, start + Integer.BYTES);
    }

    public static int headerBytes(byte[] page, int start) {
        return readInt(page, start + 2 * Integer.BYTES);
    }

    /** The offset of the header block, or of the payload if there is none. */
    public static int contentStart(byte[] page, int start) {
        return start + LENGTHS_BYTES + subjectBytes(page, start) + replyBytes(page, start);
    }

    /** One message of a page, in the form of {@link JetStreamDelivery}. */
    public static Message message(MessagePage page, int index) {
        byte[] bytes = page.array();
        int start = page.start(index);
        int subjectStart = start + LENGTHS_BYTES;
        int subjectBytes = subjectBytes(bytes, start);
        Subject reply = JetStreamDelivery.reply(
                ByteBuffer.wrap(bytes, subjectStart + subjectBytes, replyBytes(bytes, start)),
                ByteBuffer.wrap(bytes, subjectStart, subjectBytes));
        int content = contentStart(bytes, start);
        return new Message(
                page.subject(),
                reply,
                headerBytes(bytes, start),
                Unpooled.wrappedBuffer(bytes, content, page.end(index) - content),
                page.term(),
                null,
                page.recipient());
    }

    /** The size of all payloads, with or without their headers. */
    public static int contentBytes(MessagePage page, boolean withHeaders) {
        int bytes = 0;
        for (int i = 0; i < page.count(); i++) {
            int start = page.start(i);
            bytes += page.end(i)
                    - contentStart(page.array(), start)
                    - (withHeaders ? 0 : headerBytes(page.array(), start));
        }
        return bytes;
    }

    /** The ack subjects of a page differ only in their numbers, so the first stands for all. */
    static boolean hasEncodableSubjects(MessagePage page) {
        byte[] bytes = page.array();
        for (int i = 0; i < page.count(); i++) {
            int subject = page.start(i) + LENGTHS_BYTES;
            int reply = subject + subjectBytes(bytes, page.start(i));
            if (!Subject.isOneArgument(bytes, subject, reply)
                    || (i == 0 && !Subject.isOneArgument(bytes, reply, contentStart(bytes, 0)))) {
                return false;
            }
        }
        return true;
    }

    private static void writeInt(byte[] page, int at, int value) {
        page[at] = (byte) (value >> 24);
        page[at + 1] = (byte) (value >> 16);
        page[at + 2] = (byte) (value >> 8);
        page[at + 3] = (byte) value;
    }

    private static int readInt(byte[] page, int at) {
        return page[at] << 24 | (page[at + 1] & 0xff) << 16 | (page[at + 2] & 0xff) << 8 | (page[at + 3] & 0xff);
    }
}
