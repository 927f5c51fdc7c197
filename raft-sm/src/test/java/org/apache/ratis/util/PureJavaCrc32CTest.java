package org.apache.ratis.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import io.stanchion.testkit.SeededTest;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.zip.Checksum;

class PureJavaCrc32CTest {
    private static final int ROUNDS = 200;

    private final PureJavaCrc32C ours = new PureJavaCrc32C();

    @SeededTest
    void aLogThatRatisHasWrittenCanBeRead(long seed) throws IOException, ReflectiveOperationException {
        URL ratis = JavaUtils.class.getProtectionDomain().getCodeSource().getLocation();
        Random random = new Random(seed);
        try (URLClassLoader original = new URLClassLoader(new URL[] {ratis}, null)) {
            Checksum theirs = (Checksum) original.loadClass(PureJavaCrc32C.class.getName())
                    .getConstructor()
                    .newInstance();
            assertNotSame(PureJavaCrc32C.class, theirs.getClass(), "this module must come before Ratis");
            for (int round = 0; round < ROUNDS; round++) {
                byte[] entry = new byte[random.nextInt(5_000)];
                random.nextBytes(entry);
                theirs.reset();
                theirs.update(entry, 0, entry.length);
                assertEquals(theirs.getValue(), ofArray(entry));
                assertEquals(theirs.getValue(), ofBuffer(entry));
            }
        }
    }

    private long ofArray(byte[] entry) {
        ours.reset();
        ours.update(entry, 0, entry.length);
        return ours.getValue();
    }

    private long ofBuffer(byte[] entry) {
        ours.reset();
        ours.update(ByteBuffer.allocateDirect(entry.length).put(entry).flip());
        return ours.getValue();
    }
}
