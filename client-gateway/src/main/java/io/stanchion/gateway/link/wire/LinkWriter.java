package io.stanchion.gateway.link.wire;

import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.wire.DecimalCodec;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes the lines that {@link LinkParser} describes, one at a time, into an array that it reuses. Owned by one event loop. */
public final class LinkWriter {
    /** A longer line gets a temporary array. */
    private static final int KEPT_BYTES = 2048;

    private final LinkProtocol protocol;
    private final byte[] kept = new byte[KEPT_BYTES];
    private byte[] bytes = kept;
    private int length;
    private boolean isWellFormed;
    private boolean unsubscribeHasCluster;

    public LinkWriter(LinkProtocol protocol) {
        this.protocol = protocol;
    }

    public static byte[] info(LinkJson info) {
        return ("INFO " + info.encode() + "\r\n").getBytes(StandardCharsets.UTF_8);
    }

    public static byte[] connect(LinkJson connect) {
        return ("CONNECT " + connect.encode() + "\r\n").getBytes(StandardCharsets.UTF_8);
    }

    /** See {@link LinkParser#expectSpokeClusterInUnsubscribe}. */
    public void nameSpokeClusterInUnsubscribe() {
        unsubscribeHasCluster = true;
    }

    /** Holds the last line until the next one is encoded, or until {@link #shrink}. */
    public byte[] array() {
        return bytes;
    }

    public int length() {
        return length;
    }

    /** Whether each name in the last line {@link Subject#isOneArgument() is one argument}. Otherwise the line must not be sent. */
    public boolean isWellFormed() {
        return isWellFormed;
    }

    /** Drops the temporary array of a long line, which an idle link would keep otherwise. */
    public void shrink() {
        bytes = kept;
    }

    public void encode(InterestLine line) {
        boolean isPlus = line.weight() > 0;
        if (protocol == LinkProtocol.LEAF || line.spokeCluster() != null) {
            begin(isPlus ? LinkVerb.LEAF_SUB : LinkVerb.LEAF_UNSUB);
        } else {
            begin(isPlus ? LinkVerb.ROUTE_SUB : LinkVerb.ROUTE_UNSUB);
        }
        add(isPlus || unsubscribeHasCluster ? line.spokeCluster() : null);
        add(line.account());
        add(line.pattern());
        add(line.queue());
        if (isPlus && line.queue() != null) {
            addNumber(line.weight());
        }
        endLine();
    }

    /**
     * Encodes the line of a message, without its content.
     *
     * @param withHeaders whether the other server understands headers; otherwise the line announces only the payload
     */
    public void encode(
            @Nullable Subject spokeCluster,
            @Nullable Subject account,
            Message message,
            List<Subject> queues,
            boolean withHeaders) {
        int headerBytes = withHeaders ? message.headerBytes() : 0;
        if (spokeCluster == null && headerBytes > 0) {
            begin(LinkVerb.HMSG);
        } else {
            begin(spokeCluster != null || protocol == LinkProtocol.LEAF ? LinkVerb.LMSG : LinkVerb.RMSG);
        }
        add(spokeCluster);
        add(account);
        add(message.subject());
        addTarget(message.reply(), queues);
        if (spokeCluster != null || headerBytes > 0) {
            addNumber(headerBytes);
        }
        addNumber(contentBytes(message, withHeaders));
        endLine();
    }

    /** How many bytes from the end of the content are sent. */
    public static int contentBytes(Message message, boolean withHeaders) {
        return message.content().readableBytes() - (withHeaders ? 0 : message.headerBytes());
    }

    /**
     * Appends the last {@code count} bytes of the content and a line end, if the array has space for them. Until the JIT has fully optimized
     * the code, one write to a network buffer costs much less than several.
     */
    public boolean tryAppend(ByteBuf content, int count) {
        if (length + count + 2 > bytes.length) {
            return false;
        }
        content.getBytes(content.writerIndex() - count, bytes, length, count);
        length += count;
        endLine();
        return true;
    }

    private void begin(LinkVerb verb) {
        bytes = kept;
        length = verb.writeTo(bytes);
        isWellFormed = true;
    }

    private void addTarget(@Nullable Subject reply, List<Subject> queues) {
        if (!queues.isEmpty()) {
            int at = addArgument(1);
            bytes[at] = (byte) (reply == null ? '|' : '+');
        }
        add(reply);
        for (int i = 0; i < queues.size(); i++) {
            add(queues.get(i));
        }
    }

    private void add(@Nullable Subject argument) {
        if (argument != null) {
            isWellFormed &= argument.isOneArgument();
            int at = addArgument(argument.length());
            argument.writeTo(bytes, at);
        }
    }

    private void addNumber(int number) {
        int at = addArgument(DecimalCodec.digits(number));
        DecimalCodec.writeNumber(bytes, at, number);
    }

    /** Writes a blank, makes space for an argument and a line end, and returns the position of the argument. May replace the array. */
    private int addArgument(int count) {
        int at = length + 1;
        if (at + count + 2 > bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * (at + count));
        }
        bytes[length] = ' ';
        length = at + count;
        return at;
    }

    private void endLine() {
        bytes[length++] = '\r';
        bytes[length++] = '\n';
    }
}
