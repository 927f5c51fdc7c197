package io.stanchion.testkit;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a directory and an {@link OpensslAuthority}, and permits the nodes in this JVM to staple. */
public abstract class OcspTestBase {
    protected Path directory;
    protected OpensslAuthority authority;

    @BeforeEach
    protected void startAuthority(@TempDir Path temporary) throws IOException, InterruptedException {
        System.setProperty("stanchion.ocsp.stapling", "true");
        directory = temporary;
        authority = new OpensslAuthority(temporary);
    }

    @AfterEach
    protected void stopAuthority() throws InterruptedException {
        if (authority != null) { // the test is skipped without OpenSSL
            authority.close();
        }
    }
}
