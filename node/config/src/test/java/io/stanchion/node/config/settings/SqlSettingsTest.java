package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlSettingsTest {
    private static final String STORE = "-store sql -sql_driver postgres -sql_source postgres://u:hidden@db/stan";

    private static NodeConfig load(String arguments) throws InvalidConfigException {
        ConfigLoader loader = new ConfigLoader(ProgramName.NATS_STREAMING_SERVER, name -> null);
        return ((ConfigLoader.Run) loader.load(arguments.split(" "))).config();
    }

    @Test
    void shouldNeedNoDirectoryAndNeverShowTheSource() throws Exception {
        NodeConfig config = load(STORE + " -ft_group g");
        assertThat(config.store()).isEqualTo(NodeConfig.Store.SQL);
        assertThat(config.sql().hasDirectory()).isFalse();
        assertThat(config.report().warnings()).isEmpty();
        assertThat(config.report().effective() + " " + config.sql())
                .contains("sql_options")
                .doesNotContain("hidden");
    }

    @Test
    void shouldKeepTheCacheApartFromWhatElseIsInTheDirectory() throws Exception {
        assertThat(load(STORE + " -dir data").streaming().directory())
                .isEqualTo(Path.of("data", "sql-cache").toAbsolutePath());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -store sql -sql_source x | set streaming.sql_options.driver to postgres or mysql
            -store sql -sql_driver sqlite -sql_source x | to postgres or mysql
            -store sql -sql_driver mysql | set streaming.sql_options.source
            -store file -dir d -sql_mirror_driver mysql | set streaming.sql_mirror.source
            -sql_mirror_driver mysql -sql_mirror_source x | a memory store cannot have a mirror
            STORE -sql_mirror_driver mysql -sql_mirror_source x | remove sql_mirror
            STORE -clustered -cluster_node_id=a -cluster_peers=a=127.0.0.1:6222 | use sql_mirror
            """)
    void shouldNameTheRemedy(String arguments, String remedy) {
        assertThatThrownBy(() -> load(arguments.replace("STORE", STORE)))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining(remedy);
    }
}
