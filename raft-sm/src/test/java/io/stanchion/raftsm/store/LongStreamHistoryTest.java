package io.stanchion.raftsm.store;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Seeds;
import io.stanchion.testkit.Suite;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@link StreamPropertyTest} with histories that are six times as long. */
@InSuite(Suite.SOAK)
class LongStreamHistoryTest {
    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldBehaveLikeTheModelForLong(@TempDir Path directory) {
        StreamPropertyTest.play(getClass(), directory, Seeds.of(6), 1_200);
    }
}
