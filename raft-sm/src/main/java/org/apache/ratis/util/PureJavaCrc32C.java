package org.apache.ratis.util;

import io.stanchion.raftsm.correction.ReplacesRatisClass;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * The checksum of log entries. Stands in for the class of this name in Ratis, which runs on Java 8 too and therefore computes in Java. The
 * JDK has used an instruction of the processor since Java 9. Ratis uses this class when it reads a segment.
 */
@ReplacesRatisClass
public class PureJavaCrc32C implements Checksum {
    private final CRC32C crc = new CRC32C();

    @Override
    public long getValue() {
        return crc.getValue();
    }

    @Override
    public void reset() {
        crc.reset();
    }

    @Override
    public void update(int b) {
        crc.update(b);
    }

    @Override
    public void update(byte[] bytes, int offset, int length) {
        crc.update(bytes, offset, length);
    }

    @Override
    public void update(ByteBuffer buffer) {
        crc.update(buffer);
    }
}
