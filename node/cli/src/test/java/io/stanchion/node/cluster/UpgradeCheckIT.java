package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.cli.backup.UpgradeCheck;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.ratis.LogBudget;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** What a version says of the data directory of a node before it takes the data over. */
@InSuite(Suite.OPERATIONS)
class UpgradeCheckIT extends RaftGroupTestBase {
    private final UpgradeCheck check = new UpgradeCheck(clusterId -> Encryption.off());

    @Test
    void shouldApplyWhatOnlyTheLogHas() throws Exception {
        start(LogBudget.defaults(), "a");
        openSession();
        TestMember node = members.get(0);
        node.stop();
        Path database = directory.resolve("a").resolve("db");
        Path older = directory.resolve("older");
        TestDirectories.copy(database, older);
        node.start();
        publish(node, "1");
        publish(node, "2");
        assertThatThrownBy(() -> check.read(directory.resolve("a"))).hasMessageContaining("in use by another process");
        node.stop();
        TestDirectories.delete(database);
        TestDirectories.copy(older, database);

        UpgradeCheck.Result read = check.read(directory.resolve("a"));
        assertThat(read.totals().messages()).isEqualTo(2);
        assertThat(read.logEntries()).isGreaterThan(2);
    }

    @Test
    void shouldRefuseADirectoryThatHoldsSomethingElse() {
        assertThatThrownBy(() -> check.read(directory))
                .hasMessageContaining("is neither the data directory of a node nor");
    }
}
