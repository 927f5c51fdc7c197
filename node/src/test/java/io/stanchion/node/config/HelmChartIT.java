package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.Documents;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.ExternalProgram;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HelmChartIT {
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void shouldRenderAConfigurationThatANodeAccepts(int replicas, @TempDir Path directory) throws Exception {
        String chart = Documents.ROOT.resolve("deploy/kubernetes/chart").toString();
        String manifests = ChildProcess.run(
                ExternalProgram.HELM.command("template", "orders", chart, "--set", "stan.replicas=" + replicas));
        String text = manifests.replaceFirst("(?s).*stanchion.conf: \\|\n(.*?)\n---.*", "$1");

        NodeConfig config = ConfigFile.in(directory)
                .with(Map.of("CLUSTER_SECRET", "kq7Zr2Lw9Xv4Tn8Bc3Hs6Jd1Mf5Gy0Pa"))
                .load(text, "-cluster_node_id", "orders-0");

        assertThat(config.streaming().clusterId()).isEqualTo("orders");
        assertThat(config.cluster().members()).hasSize(replicas);
    }
}
