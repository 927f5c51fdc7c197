package io.stanchion.gateway.jetstream.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.stanchion.proto.jetstream.StoredMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArchiveReaderTest implements ArchiveSink {
    private final List<String> events = new ArrayList<>();

    @Override
    public void onState(ArchivedState state) {
        events.clear();
    }

    @Override
    public void onConsumer(String name, byte[] configJson, ConsumerPosition position) {
        events.add("consumer " + name);
    }

    @Override
    public void onMessage(StoredMessage message, int dataBytes) {
        events.add(message.getSequence() + " " + message.getData().toStringUtf8());
    }

    @Override
    public void onChunk(ByteString data) {
        events.add("chunk");
    }

    @Override
    public void onDeleted(long first, long last) {
        if (first <= last) {
            events.add("deleted " + first + ".." + last);
        }
    }

    /** Byte by byte. */
    private void read(byte[] archive) throws IOException {
        ArchiveReader reader = new ArchiveReader(ArchivedState.read(new byte[0]), this, bytes -> {});
        for (int next = 0; next <= archive.length; ) {
            if (!reader.step() && next++ < archive.length) {
                reader.add(new byte[] {archive[next - 1]});
            }
        }
        reader.requireEnd();
    }

    private static byte[] written() {
        ArchiveWriter writer = new ArchiveWriter(JsonNodeFactory.instance.objectNode(), List.of(), 1);
        ByteString data = ByteString.copyFromUtf8("abc".repeat(20));
        writer.writeMessage(
                StoredMessage.newBuilder().setSequence(7).setData(data).build(), data.size());
        writer.writeEnd();
        return writer.take(Integer.MAX_VALUE);
    }

    @Test
    void shouldRefuseAnArchiveThatIsCutOrDamagedAnywhere() throws IOException {
        read(written());
        assertThat(events).containsExactly("7 " + "abc".repeat(20));

        for (int i = 0; i < written().length; i++) {
            byte[] cut = Arrays.copyOf(written(), i);
            byte[] damaged = written();
            damaged[i] = (byte) ~damaged[i];
            assertThatThrownBy(() -> read(cut), "cut at %d", i).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> read(damaged), "damaged at %d", i).isInstanceOf(IOException.class);
        }
    }

    @Test
    void shouldRefuseAHugeEntryBeforeItArrives() {
        ByteBuf content = Unpooled.buffer().writeBytes(ArcReader.MAGIC.toByteArray());
        content.writeBytes(new byte[] {0, 0, 0, 0, -1, -1, -1, -1, 7});

        assertThatThrownBy(() -> read(framed(content))).hasMessageContaining("2147483647 bytes, the limit is");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void shouldFindTheDeletedMessagesOfATarArchiveInTombstonesAndInTheIndex(int version) throws IOException {
        ByteBuf block = Unpooled.buffer();
        for (long sequence : new long[] {1, 2, 3, 4, 2 + (1L << 62), 5 + (1L << 63)}) {
            block.writeIntLE(32).writeLongLE(sequence).writeLongLE(1).writeShortLE(1);
            block.writeByte('s').writeByte('x').writeZero(8);
        }
        ByteBuf index = Unpooled.buffer().writeByte(11).writeByte(version);
        index.writeBytes(new byte[] {1, 32, 3, 0, 5, 0, 1, 1, 's', 1, 1}).writeZero(version == 4 ? 1 : 0);
        index.writeBytes(new byte[] {1, 1, 32, 3, 0, 5, 0, 2}).writeZero(Math.min(2, version - 1));
        index.writeByte(22).writeByte(2).writeIntLE(1).writeIntLE(2);
        index.writeLongLE(0).writeByte(0b110000).writeZero(255 + 2 + 17);
        ByteBuf tar = Unpooled.buffer();
        addFile(tar, "meta.inf", Unpooled.copiedBuffer("{}", UTF_8));
        addFile(tar, "msgs/1.blk", block);
        addFile(tar, "msgs/index.db", index);

        read(framed(tar.writeZero(1_024)));

        assertThat(events).containsExactly("1 x", "2 x", "3 x", "4 x", "deleted 2..2", "deleted 1..2", "deleted 4..5");
    }

    @ParameterizedTest
    @CsvSource({"true, data follows the end", "false, expands too much"})
    void shouldRefuseADecompressionBomb(boolean isAfterTheEnd, String problem) {
        ByteBuf tar = Unpooled.buffer();
        addFile(tar, "ignored", Unpooled.EMPTY_BUFFER);
        tar.setCharSequence(124, "77777777777", UTF_8);
        ByteBuf archive = Unpooled.buffer().writeBytes(isAfterTheEnd ? written() : framed(tar));
        int size = 1 << 20;
        int checksum = S2Decoder.checksumOf(new byte[size], 0, size);
        for (int i = 0; i < 200; i++) { // the size, one zero, a copy of four, and a repetition for the rest
            archive.writeByte(S2Decoder.COMPRESSED).writeMediumLE(16).writeIntLE(checksum);
            archive.writeBytes(new byte[] {-128, -128, 64, 0, 0, 1, 1, 29, 0}).writeMediumLE(size - 9 - (1 << 16));
        }

        assertThatThrownBy(() -> read(ByteBufUtil.getBytes(archive))).hasMessageContaining(problem);
    }

    private static void addFile(ByteBuf tar, String name, ByteBuf content) {
        ByteBuf header = Unpooled.wrappedBuffer(new byte[512]).setByte(156, '0');
        header.setCharSequence(0, name, UTF_8);
        header.setCharSequence(124, Integer.toOctalString(content.readableBytes()), UTF_8);
        header.setCharSequence(257, "ustar", UTF_8);
        tar.writeBytes(header).writeBytes(content);
        tar.writeZero(Math.floorMod(-tar.writerIndex(), 512));
    }

    /** A frame for each byte, so that the parser stops at every offset. */
    private static byte[] framed(ByteBuf content) {
        ByteBuf frames = Unpooled.buffer().writeByte(S2Decoder.IDENTIFIER).writeMediumLE(6);
        frames.writeCharSequence(S2Decoder.NAME, UTF_8);
        byte[] bytes = ByteBufUtil.getBytes(content);
        for (int i = 0; i < bytes.length; i++) {
            frames.writeByte(S2Decoder.UNCOMPRESSED).writeMediumLE(5);
            frames.writeIntLE(S2Decoder.checksumOf(bytes, i, 1)).writeByte(bytes[i]);
        }
        return ByteBufUtil.getBytes(frames);
    }
}
