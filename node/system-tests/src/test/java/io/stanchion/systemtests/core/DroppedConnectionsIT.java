package io.stanchion.systemtests.core;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node keeps no memory for connections that have ended. */
@InSuite(Suite.RESOURCES)
class DroppedConnectionsIT extends ClusterTestBase {
    @Test
    void shouldForgetThousandsOfConnectionsThatWereOpenedAndDropped() throws Exception {
        openAndDrop(500); // fills the caches that stay
        await().until(() -> cluster().nodes().get(0).connections() == 0);
        long before = usedHeapBytes();

        openAndDrop(4000);

        await().until(() -> cluster().nodes().get(0).connections() == 0);
        await().untilAsserted(() -> assertThat(usedHeapBytes()).isLessThan(before + (24L << 20)));
    }

    private void openAndDrop(int count) throws IOException {
        List<Socket> some = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Socket socket = new Socket(
                    InetAddress.getLoopbackAddress(), cluster().nodes().get(0).clientPort());
            some.add(socket);
            String hello = i % 3 == 0 ? "" : i % 3 == 1 ? "CONNECT {}\r\nSUB foo 1\r\nPUB foo 10\r\nhalf" : "PUB";
            socket.getOutputStream().write(hello.getBytes(US_ASCII));
            if (some.size() == 200) {
                drop(some);
            }
        }
        drop(some);
    }

    private static void drop(List<Socket> sockets) throws IOException {
        for (Socket socket : sockets) {
            socket.setSoLinger(true, 0); // a reset, the rudest way to leave
            socket.close();
        }
        sockets.clear();
    }

    private static long usedHeapBytes() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
