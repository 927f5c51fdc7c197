package io.stanchion.gateway.wire;

import static io.stanchion.gateway.wire.DecimalCodec.digits;
import static io.stanchion.gateway.wire.DecimalCodec.writeNumber;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.JetStreamPageFormat;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The MSG or HMSG line of one message, encoded once for all its subscribers on an event loop. Only the sid differs between subscribers, and
 * is written between head and tail. Owned by the event loop.
 *
 * <pre>
 * HMSG subject &lt;sid&gt; reply 12 17\r\n      (MSG is the same from its second letter on)
 * ^ head        ^ tail
 * </pre>
 */
public final class MessageLine {
    private static final byte[] VERB = {'H', 'M', 'S', 'G', ' '};
    private static final int NUMBER_DIGITS_MAX = 10;
    private static final int CRLF_BYTES = 2;

    private byte[] head = Arrays.copyOf(VERB, 256);
    private int headLength;
    private byte[] tail = new byte[256];
    private int tailLength;
    /** The tail for subscribers who get the payload only. */
    private byte[] plainTail = new byte[256];

    private int plainTailLength;
    /** Scratch array in which a line and its content are joined. */
    private byte[] whole = new byte[1024];

    private boolean hasHeaders;
    private @Nullable Message encoded;

    /** Does nothing for the message that was encoded last. Compares by identity on purpose, because that is fast. */
    @SuppressWarnings("ReferenceEquality")
    public void encode(Message message) {
        if (message == encoded) {
            return;
        }
        Subject subject = message.subject();
        headLength = VERB.length + subject.length() + 1;
        head = ensure(head, headLength);
        subject.writeTo(head, VERB.length);
        head[headLength - 1] = ' ';
        Subject reply = message.reply();
        int replyBytes = reply == null ? 0 : reply.length();
        tail = ensure(tail, replyBytes + 2 * NUMBER_DIGITS_MAX + 6);
        plainTail = ensure(plainTail, replyBytes + NUMBER_DIGITS_MAX + 6);
        int contentBytes = message.content().readableBytes();
        hasHeaders = message.headerBytes() > 0;
        if (hasHeaders) {
            int at = writeNumber(tail, writeReply(tail, reply), message.headerBytes());
            tail[at++] = ' ';
            tailLength = writeEnd(tail, writeNumber(tail, at, contentBytes));
        }
        int at = writeNumber(plainTail, writeReply(plainTail, reply), contentBytes - message.headerBytes());
        plainTailLength = writeEnd(plainTail, at);
        encoded = message;
    }

    /** Whether a subscriber that supports headers receives any. */
    public boolean isWithHeaders(boolean understood) {
        return hasHeaders && understood;
    }

    public int length(boolean withHeaders, int sidLength) {
        return withHeaders ? headLength + sidLength + tailLength : headLength - 1 + sidLength + plainTailLength;
    }

    /**
     * Writes the line and the content. They are joined in an array first: until the JIT has fully optimized the code, several short writes
     * to a buffer cost more than one.
     */
    public void writeWhole(ByteBuf out, Message message, boolean withHeaders, byte[] sid) {
        int lineLength = length(withHeaders, sid.length);
        int skipped = withHeaders ? 0 : message.headerBytes();
        ByteBuf content = message.content();
        int contentLength = content.readableBytes() - skipped;
        whole = ensure(whole, lineLength + contentLength + CRLF_BYTES);
        copyInto(whole, withHeaders, sid);
        content.getBytes(content.readerIndex() + skipped, whole, lineLength, contentLength);
        out.writeBytes(whole, 0, writeEnd(whole, lineLength + contentLength));
    }

    /** Writes only the line. */
    public void write(ByteBuf out, boolean withHeaders, byte[] sid) {
        int length = length(withHeaders, sid.length);
        whole = ensure(whole, length);
        copyInto(whole, withHeaders, sid);
        out.writeBytes(whole, 0, length);
    }

    private void copyInto(byte[] target, boolean withHeaders, byte[] sid) {
        int skipped = withHeaders ? 0 : 1;
        int sidStart = headLength - skipped;
        System.arraycopy(head, skipped, target, 0, sidStart);
        System.arraycopy(sid, 0, target, sidStart, sid.length);
        System.arraycopy(
                withHeaders ? tail : plainTail,
                0,
                target,
                sidStart + sid.length,
                withHeaders ? tailLength : plainTailLength);
    }

    /** All messages of a page as the client receives them, each with its line. */
    public static byte[] encode(MessagePage page, byte[] sid) {
        Subject subject = page.subject();
        byte[] line = Arrays.copyOfRange(VERB, 1, VERB.length + subject.length() + sid.length + 2);
        int sidStart = VERB.length + subject.length();
        subject.writeTo(line, VERB.length - 1);
        line[sidStart - 1] = ' ';
        System.arraycopy(sid, 0, line, sidStart, sid.length);
        line[line.length - 1] = ' ';
        int length = page.length() + page.count() * (line.length + 2 * CRLF_BYTES);
        for (int i = 0; i < page.count(); i++) {
            length += digits(page.end(i) - page.start(i));
        }
        byte[] all = new byte[length];
        int at = 0;
        for (int i = 0; i < page.count(); i++) {
            int start = page.start(i);
            int bytes = page.end(i) - start;
            System.arraycopy(line, 0, all, at, line.length);
            at = writeEnd(all, writeNumber(all, at + line.length, bytes));
            System.arraycopy(page.array(), start, all, at, bytes);
            at = writeEnd(all, at + bytes);
        }
        return all;
    }

    /** The same for a page of JetStream, whose messages are shown under their stored subjects. */
    public static byte[] encodeJetStream(MessagePage page, byte[] sid, boolean withHeaders) {
        byte[] bytes = page.array();
        int length = 0;
        for (int i = 0; i < page.count(); i++) {
            int start = page.start(i);
            int headers = JetStreamPageFormat.headerBytes(bytes, start);
            int skipped = withHeaders ? 0 : headers;
            int content = page.end(i) - JetStreamPageFormat.contentStart(bytes, start) - skipped;
            int line = VERB.length + sid.length + digits(content) + (headers > skipped ? digits(headers) + 4 : 2);
            length += page.end(i) - start - JetStreamPageFormat.LENGTHS_BYTES - skipped + line + 2 * CRLF_BYTES;
        }
        byte[] all = new byte[length];
        int at = 0;
        for (int i = 0; i < page.count(); i++) {
            at = writeJetStream(page, i, sid, withHeaders, all, at);
        }
        return all;
    }

    private static int writeJetStream(
            MessagePage page, int index, byte[] sid, boolean withHeaders, byte[] all, int from) {
        byte[] bytes = page.array();
        int start = page.start(index);
        int subject = start + JetStreamPageFormat.LENGTHS_BYTES;
        int reply = subject + JetStreamPageFormat.subjectBytes(bytes, start);
        int content = reply + JetStreamPageFormat.replyBytes(bytes, start);
        int headers = JetStreamPageFormat.headerBytes(bytes, start);
        boolean hasHeaders = withHeaders && headers > 0;
        int at = writeWord(VERB, hasHeaders ? 0 : 1, VERB.length - 1, all, from);
        at = writeWord(bytes, subject, reply, all, at);
        at = writeWord(sid, 0, sid.length, all, at);
        at = writeWord(bytes, reply, content, all, at);
        if (hasHeaders) {
            at = writeNumber(all, at, headers);
            all[at++] = ' ';
        } else {
            content += headers;
        }
        int contentBytes = page.end(index) - content;
        at = writeEnd(all, writeNumber(all, at, contentBytes));
        System.arraycopy(bytes, content, all, at, contentBytes);
        return writeEnd(all, at + contentBytes);
    }

    /** Copies the bytes from {@code start} to {@code end}, and adds a space. */
    private static int writeWord(byte[] source, int start, int end, byte[] target, int from) {
        System.arraycopy(source, start, target, from, end - start);
        target[from + end - start] = ' ';
        return from + end - start + 1;
    }

    private static int writeReply(byte[] target, @Nullable Subject reply) {
        target[0] = ' ';
        if (reply == null) {
            return 1;
        }
        reply.writeTo(target, 1);
        target[1 + reply.length()] = ' ';
        return 2 + reply.length();
    }

    private static int writeEnd(byte[] target, int from) {
        target[from] = '\r';
        target[from + 1] = '\n';
        return from + 2;
    }

    private static byte[] ensure(byte[] array, int length) {
        return array.length >= length ? array : Arrays.copyOf(array, Math.max(length, 2 * array.length));
    }
}
