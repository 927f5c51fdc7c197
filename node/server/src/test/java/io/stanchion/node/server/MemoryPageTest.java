package io.stanchion.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.testkit.Documents;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The numbers of {@code memory.md} follow from the plan. {@code -Dstanchion.memory.write=true} rewrites those in the table of pools. */
class MemoryPageTest {
    private static final Path PAGE = Documents.ROOT.resolve("deploy/docs/reference/memory.md");
    private static final MemoryPlan PLAN = new MemoryPlan(1L << 30);

    @Test
    void shouldListEachPoolWithItsSize() throws Exception {
        NodeConfig config = load();
        List<String> lines = new ArrayList<>(Files.readAllLines(PAGE));
        List<String> rest = lines.subList(lines.indexOf("## The pools") + 4, lines.size());
        List<String> rows = rest.subList(0, rest.indexOf(""));
        assertThat(rows).as("one row for each MemoryPool, in the same order").hasSameSizeAs(MemoryPool.values());

        int index = 0;
        for (MemoryPool pool : MemoryPool.values()) {
            rows.set(index, row(pool, config, rows.get(index)));
            index++;
        }
        if (Boolean.getBoolean("stanchion.memory.write")) {
            Files.write(PAGE, lines);
        }
        assertThat(Files.readAllLines(PAGE))
                .as("update the page with -Dstanchion.memory.write=true")
                .isEqualTo(lines);
    }

    @Test
    void shouldQuoteTheSums() throws Exception {
        NodeConfig single = load();
        NodeConfig member = memberOf(3);

        assertThat(HeapRequirement.warning(member, 1024L << 20)).isPresent();
        assertThat(HeapRequirement.warning(member, 2048L << 20)).isEmpty();
        assertThat(HeapRequirement.warning(memberOf(5), 3072L << 20)).isEmpty();
        assertThat(Documents.text(PAGE).replace('\n', ' '))
                .contains(
                        (HeapRequirement.sum(single, PLAN, MemoryPool::isBase) >> 20) + " MB of a heap of 1 GB",
                        (HeapRequirement.sum(single, new MemoryPlan(512L << 20), MemoryPool::isBase) >> 20)
                                + " MB of a heap of 512 MB",
                        (HeapRequirement.sum(single, PLAN, pool -> true) >> 20) + " MB for a single node",
                        (HeapRequirement.sum(member, PLAN, pool -> true) >> 20)
                                + " MB for one of three nodes with JetStream and monitoring",
                        (HeapRequirement.sum(member, new MemoryPlan(2048L << 20), pool -> true) >> 20)
                                + " MB of a heap of 2 GB");
    }

    private static NodeConfig memberOf(int nodes) throws Exception {
        List<String> peers = IntStream.range(0, nodes)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + (7000 + 10 * i))
                .toList();
        return load("-js", "-m=8222", "-clustered", "-cluster_node_id=n0", "-cluster_peers=" + String.join(",", peers));
    }

    private static NodeConfig load(String... flags) throws Exception {
        return new ConfigLoader(ProgramName.STANCHION)
                .loadText(List.of("-dir=data"), Path.of("config"), "", List.of(flags))
                .with(PLAN);
    }

    /** The first and the last cell are prose, and stay as they are. */
    private static String row(MemoryPool pool, NodeConfig config, String present) {
        return String.join(
                        " | ",
                        present.substring(0, present.indexOf(" | ")),
                        pool.isBase() ? "base" : "peak",
                        describe(pool.scope()),
                        pool.divisor() == 0 ? "fixed" : "1/" + pool.divisor() + (pool.growsSlowly() ? ", slow" : ""),
                        Long.toString(HeapRequirement.bytes(config, PLAN, pool) >> 20))
                + present.substring(present.lastIndexOf(" | "));
    }

    private static String describe(MemoryPool.Scope scope) {
        return switch (scope) {
            case NODE -> "always";
            case CLUSTER_OR_JETSTREAM -> "in a cluster, or with JetStream";
            case LINKS -> "with links";
            case JETSTREAM -> "with JetStream";
            case LARGE_MESSAGES -> "with `max_payload` above 1 MB";
            case JETSTREAM_WITH_LARGE_MESSAGES -> "with JetStream and `max_payload` above 1 MB";
            case MONITORING -> "with a monitoring port";
            case TIERED_STORAGE -> "with tiered storage";
            case PARTITIONING -> "with partitioning";
            case EXTERNAL_NATS -> "with an external NATS server";
            case ACCOUNT_SERVER -> "with an account server";
            case EACH_ACCOUNT -> "for each account";
            case EACH_FURTHER_SERVICE -> "for each further service";
            case EACH_SERVICE_WITH_LINKS -> "with links, for each service";
            case EACH_PEER -> "for each other node";
            case EACH_PEER_WITH_JETSTREAM -> "with JetStream, for each other node";
        };
    }
}
