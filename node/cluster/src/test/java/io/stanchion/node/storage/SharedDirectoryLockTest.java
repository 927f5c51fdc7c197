package io.stanchion.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedDirectoryLockTest {
    private final AtomicLong nanos = new AtomicLong();

    @TempDir
    private Path root;

    private SharedDirectoryLock newLock(String ownerId) {
        return new SharedDirectoryLock(root, ownerId, nanos::get);
    }

    private static void activate(StoreLock lock) throws Exception {
        assertThat(lock.tryAcquire()).isTrue();
        lock.prepareStore();
    }

    @Test
    void shouldPassToTheNextProcessOnlyWhenItIsReleased() throws Exception {
        try (StoreLock next = newLock("next")) {
            try (StoreLock first = newLock("first")) {
                activate(first);
                assertThat(next.tryAcquire()).isFalse();
                first.verify();
            }
            activate(next);
        }
    }

    @Test
    void shouldStopAnOwnerThatHasLostItsFileLockBeforeTheNextOneReadsTheLog() throws Exception {
        try (StoreLock frozen = newLock("frozen");
                StoreLock next = newLock("next")) {
            activate(frozen);
            Files.delete(root.resolve(SharedDirectoryLock.LOCK_FILE));

            long start = System.nanoTime();
            activate(next);
            nanos.addAndGet(System.nanoTime() - start);

            assertThatThrownBy(frozen::guardWrite)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("another process has taken over");
            next.guardWrite();
        }
    }

    @Test
    void shouldLeaveTheOwnerAloneUntilRivalsWereProbedIfLocksMayNotWork() throws Exception {
        try (StoreLock owner = newLock("owner");
                StoreLock starting = newLock("starting")) {
            activate(owner);
            Files.delete(root.resolve(SharedDirectoryLock.LOCK_FILE));

            assertThat(starting.tryAcquire()).isTrue();

            owner.verify();
        }
    }

    @Test
    void shouldKeepALateWriteOfTheOldOwnerOutOfTheLog() throws Exception {
        Path segment =
                Files.createDirectories(root.resolve("raft/group/current")).resolve("log_inprogress_0");
        try (OutputStream oldOwner = Files.newOutputStream(segment);
                StoreLock next = newLock("next")) {
            oldOwner.write(1);
            activate(next);
            oldOwner.write(2);
        }

        assertThat(segment).hasBinaryContent(new byte[] {1});
    }
}
