package io.stanchion.raftsm.correction;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisRequirementsTest {
    /** If this fails after an upgrade of Ratis, follow the checklist in {@code raft-sm/RATIS.md}. */
    @Test
    void shouldAcceptTheRatisOfThisBuild() throws IOException {
        RatisRequirements.check();
    }

    @Test
    void shouldRefuseOneJarOfAnotherVersion(@TempDir Path jar) throws IOException {
        Files.writeString(jar.resolve("ratis-version.properties"), "version=3.2.2");
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {jar.toUri().toURL()}, RaftServer.class.getClassLoader())) {
            assertThatThrownBy(() -> RatisRequirements.checkVersions(loader))
                    .hasMessageContainingAll(
                            "needs Apache Ratis " + RatisRequirements.VERSION,
                            jar.getFileName().toString(),
                            "has the version 3.2.2");
        }
    }

    @Test
    void shouldRefuseAnUnknownVersion() {
        assertThatThrownBy(() -> RatisRequirements.checkVersions(ClassLoader.getPlatformClassLoader()))
                .hasMessageContaining("ratis-version.properties is missing");
    }

    @Test
    void shouldRefuseADivisionWithoutTheLock() {
        assertThatThrownBy(() -> RatisRequirements.checkLock(RaftServer.Division.class.getName()))
                .hasMessageContaining("does not change its term under the monitor");
        assertThatThrownBy(() -> RatisRequirements.checkLock("org.apache.ratis.Renamed"))
                .hasMessageContaining("org.apache.ratis.Renamed is missing");
    }

    @Test
    void shouldRefuseTheOriginalSegmentWriter() throws Exception {
        URL ratis = LogSegment.class.getProtectionDomain().getCodeSource().getLocation();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {ratis}, null)) {
            Class<?> original = loader.loadClass(SegmentedRaftLogOutputStream.class.getName());
            assertThatThrownBy(() -> RatisRequirements.checkReplaced(original))
                    .hasMessageContaining("put the jar raft-sm before");
        }
    }
}
