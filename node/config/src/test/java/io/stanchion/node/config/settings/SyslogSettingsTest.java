package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.ConfigFile;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.SyslogConfig;
import io.stanchion.node.config.SyslogConfig.Network;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SyslogSettingsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            syslog: true | LOCAL | '' | stanchion
            syslog: true, remote_syslog: "udp://logs" | UDP | logs:514 | stanchion
            remote_syslog: "tcp://[::1]:601" | TCP | [::1]:601 | stanchion
            remote_syslog: "unix:///run/log", streaming { syslog_name: "a b" } | UNIX | /run/log | a-b
            """)
    void shouldReadTheServerAndTheTag(String text, Network network, String address, String tag) throws Exception {
        assertThat(ConfigFile.in(directory).load(text).log().syslog())
                .isEqualTo(new SyslogConfig(network, address, tag));
    }

    @Test
    void shouldPreferTheLogFile() throws Exception {
        NodeConfig config = ConfigFile.in(directory).load("log_file: a.log", "-s");

        assertThat(config.log().syslog()).isNull();
        assertThat(config.report().warnings()).singleElement().asString().contains("the log goes to log_file");
    }
}
