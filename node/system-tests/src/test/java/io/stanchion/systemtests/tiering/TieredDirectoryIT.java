package io.stanchion.systemtests.tiering;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;

/** Tiered storage in a directory that the nodes share. */
@InSuite(Suite.MODES)
class TieredDirectoryIT extends TieredReadsTestBase {
    @Override
    String startStore(Path directory) {
        return "url: '" + directory + "'";
    }
}
