package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.RaftLogStartupCheck;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Copies of the directory of a real node, each harmed in another way. What is missing there must not be voted with. */
@InSuite(Suite.RECOVERY)
class CorruptDirectoryIT {
    @TempDir
    private static Path directory;

    private static TestGroup group;
    private static TestMember stopped;

    @BeforeAll
    static void stopOne() throws Exception {
        group = TestGroup.start(directory);
        stopped = group.follower();
        stopped.stop();
    }

    /** Without harm it starts, so what it said before was not for another reason. */
    @AfterAll
    static void startIt() throws Exception {
        stopped.start();
        group.awaitAllMessages();
        group.close();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "TABLE_BIT_FLIPPED") // which no start can find
    void shouldNotStart(DiskCorruption diskCorruption) throws Exception {
        TestMember harmed = stopped.movedTo(directory.resolve(diskCorruption.name()));
        TestDirectories.copy(stopped.directory(), harmed.directory());
        diskCorruption.to(harmed.directory());

        assertThat(harmed.corruptionAtStart()).isNotEmpty().doesNotContain("a copy was put in its place");
        assertThat(group.running).doesNotContainKey(harmed.id());
    }

    @Test
    void shouldStartWithoutTheCorruptEndOfTheLogIfTheOperatorWantsThat() throws Exception {
        TestMember harmed = stopped.movedTo(directory.resolve("hole"));
        TestDirectories.copy(stopped.directory(), harmed.directory());
        DiskCorruption.appendWithAHole(harmed.directory());
        assertThat(harmed.corruptionAtStart()).contains("has a hole after entry");

        try (DataDirectory data = harmed.openDirectory()) {
            data.log().allowCuttingDamagedTail();
            data.log().inspect();
        }
        assertThat(RaftLogStartupCheck.read(harmed.directory().resolve("raft")))
                .isEqualTo(RaftLogStartupCheck.read(stopped.directory().resolve("raft")));
    }
}
