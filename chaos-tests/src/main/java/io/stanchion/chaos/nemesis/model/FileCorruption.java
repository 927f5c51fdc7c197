package io.stanchion.chaos.nemesis.model;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.random.RandomGenerator;

/** The ways of corrupting a file that no process has open. */
public enum FileCorruption {
    FLIPPED_BIT {
        @Override
        void change(RandomAccessFile file, RandomGenerator random) throws IOException {
            flipBit(file, usedOffset(file, random), random);
        }
    },
    ZEROED_CHUNK {
        @Override
        void change(RandomAccessFile file, RandomGenerator random) throws IOException {
            long start = usedOffset(file, random);
            file.seek(start);
            file.write(new byte[(int) Math.min(CHUNK_BYTES, file.length() - start)]);
        }
    },
    TRUNCATED {
        @Override
        void change(RandomAccessFile file, RandomGenerator random) throws IOException {
            file.setLength(usedOffset(file, random));
        }
    };

    private static final long CHUNK_BYTES = 512;
    private static final long PREALLOCATED_BYTES_MAX = 4 << 20;

    abstract void change(RandomAccessFile file, RandomGenerator random) throws IOException;

    /** A random offset before the zeros at the end of the file. An open log segment can be almost all preallocated zeros. */
    private static long usedOffset(RandomAccessFile file, RandomGenerator random) throws IOException {
        byte[] tail = new byte[(int) Math.min(file.length(), PREALLOCATED_BYTES_MAX)];
        long start = file.length() - tail.length;
        file.seek(start);
        file.readFully(tail);
        int used = tail.length;
        while (used > 1 && tail[used - 1] == 0) {
            used--;
        }
        return random.nextLong(start + used);
    }

    /** Flips a random bit of the byte at this offset. */
    public static void flipBit(RandomAccessFile file, long offset, RandomGenerator random) throws IOException {
        file.seek(offset);
        int old = file.read();
        file.seek(offset);
        file.write(old ^ 1 << random.nextInt(Byte.SIZE));
    }

    /** Returns false if the file has no content to corrupt. */
    public boolean tryApply(Path path, RandomGenerator random) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            if (file.length() == 0) {
                return false;
            }
            change(file, random);
            return true;
        }
    }
}
