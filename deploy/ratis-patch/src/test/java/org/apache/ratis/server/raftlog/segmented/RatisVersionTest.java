package org.apache.ratis.server.raftlog.segmented;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class RatisVersionTest {
    /** The replacements would hide any change of the originals, including one of the file format or of the syncs. */
    @Test
    void shouldReplaceClassesOnlyOfTheVersionThatTheyWereWrittenFor() throws IOException {
        Properties ratis = new Properties();
        try (InputStream in =
                LogSegment.class.getResourceAsStream("/META-INF/maven/org.apache.ratis/ratis-server/pom.properties")) {
            ratis.load(in);
        }
        assertEquals(
                "3.3.0",
                ratis.getProperty("version"),
                "check what has changed in SegmentedRaftLogOutputStream, BufferedWriteChannel and PureJavaCrc32C of"
                        + " Ratis, adapt the classes of this module, check the workarounds in raft-sm/DESIGN.md, then change the version here");
    }
}
