package io.stanchion.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class DataDirectoryExceptionTest {
    @Test
    void shouldNotBlamePermissionsForAnErrorOfTheDisk() {
        assertThat(failure(new IOException("Input/output error")))
                .hasMessage(
                        "data directory data cannot be written: Input/output error; check the disk for errors and free space");
        assertThat(failure(new FileSystemException("data", null, "No space left on device")))
                .hasMessageContaining("; check the disk");
        assertThat(failure(new AccessDeniedException("data")))
                .hasMessageContaining("; see that this user may write there");
    }

    private static DataDirectoryException failure(IOException cause) {
        return new DataDirectoryException(Path.of("data"), "cannot be written", cause);
    }
}
