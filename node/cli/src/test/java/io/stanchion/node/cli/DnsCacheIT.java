package io.stanchion.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Needs a JVM of its own, because the first lookup fixes the cache times. */
@InSuite(Suite.RESOURCES)
class DnsCacheIT {
    private static final String HOSTS = "jdk.net.hosts.file";

    @Test
    void shouldFindANewNameAndANewAddressWithinSeconds(@TempDir Path directory) throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String hosts = "-D" + HOSTS + "=" + Files.createFile(directory.resolve("hosts"));
        Process lookups = new ProcessBuilder(
                        java, hosts, "-cp", System.getProperty("java.class.path"), DnsCacheIT.class.getName())
                .redirectErrorStream(true)
                .start();

        List<String> output = lookups.inputReader().lines().toList();

        assertThat(lookups.waitFor()).as("%s", output).isZero();
    }

    public static void main(String[] arguments) throws IOException {
        DnsCache.shorten();
        assertThatThrownBy(() -> InetAddress.getAllByName("pod")).isInstanceOf(UnknownHostException.class);
        for (String address : List.of("127.0.0.2", "127.0.0.3")) {
            Files.writeString(Path.of(System.getProperty(HOSTS)), address + " pod\n");
            await().atMost(Duration.ofSeconds(8))
                    .ignoreException(UnknownHostException.class)
                    .until(() ->
                            InetAddress.getAllByName("pod")[0].getHostAddress().equals(address));
        }
    }
}
