package io.stanchion.systemtests.tiering;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.S3Server;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tiered storage in a real S3 server, behind a proxy. */
@InSuite(Suite.MODES)
class TieredS3IT extends TieredReadsTestBase {
    private S3Server server;
    private TcpProxy proxy;

    @Override
    String startStore(Path directory) throws Exception {
        server = S3Server.start(directory);
        proxy = TcpProxy.to(server.port());
        return S3Server.settings(proxy.port(), "tier");
    }

    @AfterAll
    void stopStore() throws IOException {
        if (server != null) {
            server.close();
            proxy.close();
        }
    }

    @Test
    void shouldStallOnlyOldMessagesWhileTheServerHangs() throws Exception {
        proxy.stall();
        assertStallsOnlyOldMessagesUntil(proxy::heal);
    }

    @Test
    void shouldStallOnlyOldMessagesWhileTheServerIsDown() throws Exception {
        proxy.cut();
        assertStallsOnlyOldMessagesUntil(proxy::heal);
    }
}
