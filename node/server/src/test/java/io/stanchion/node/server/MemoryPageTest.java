package io.stanchion.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.testkit.Documents;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The numbers of {@code memory.md} follow from the plan. {@code -Dstanchion.memory.write=true} rewrites those in the table of pools. */
class MemoryPageTest {
    private static final Path PAGE = Documents.ROOT.resolve("deploy/docs/reference/memory.md");

    /** The columns of the table, in MB. */
    private static final List<Integer> HEAPS = List.of(192, 512, 1024, 2048, 4096);

    @Test
    void shouldListEachPoolWithItsSize() throws Exception {
        List<String> lines = new ArrayList<>(Files.readAllLines(PAGE));
        List<String> rest = lines.subList(lines.indexOf("## The pools") + 4, lines.size());
        List<String> rows = rest.subList(0, rest.indexOf(""));
        assertThat(rows).as("one row for each MemoryPool, in the same order").hasSameSizeAs(MemoryPool.values());

        int index = 0;
        for (MemoryPool pool : MemoryPool.values()) {
            rows.set(index, row(pool, rows.get(index)));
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
        NodeConfig single = load("-js", "-m=8222");
        NodeConfig member = memberOf(3);

        assertThat(HeapRequirement.warning(memberOf(5), 3072L << 20)).isEmpty();
        assertThat(Documents.text(PAGE).replace('\n', ' '))
                .contains(
                        sumOfAll(single, 192) + " MB of a heap of 192 MB",
                        sumOfAll(member, 512) + " MB of a heap of 512 MB",
                        sumOfAll(member, 2048) + " MB of a heap of 2 GB");
    }

    private static long sumOfAll(NodeConfig config, int heapMegabytes) {
        return HeapRequirement.sum(config, planOf(heapMegabytes), pool -> true) >> 20;
    }

    private static MemoryPlan planOf(int heapMegabytes) {
        return new MemoryPlan((long) heapMegabytes << 20);
    }

    private static NodeConfig memberOf(int nodes) throws Exception {
        List<String> peers = IntStream.range(0, nodes)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + (7000 + 10 * i))
                .toList();
        return load("-js", "-m=8222", "-clustered", "-cluster_node_id=n0", "-cluster_peers=" + String.join(",", peers));
    }

    private static NodeConfig load(String... flags) throws Exception {
        return new ConfigLoader(ProgramName.STANCHION)
                .loadText(List.of("-dir=data"), Path.of("config"), "", List.of(flags));
    }

    /** The first and the last cell are prose, and stay as they are. */
    private static String row(MemoryPool pool, String present) {
        return String.join(
                        " | ",
                        present.substring(0, present.indexOf(" | ")),
                        pool.isBase() ? "base" : "peak",
                        describe(pool.scope()),
                        HEAPS.stream()
                                .map(heap -> megabytes(planOf(heap).bytes(pool)))
                                .collect(Collectors.joining(" | ")))
                + present.substring(present.lastIndexOf(" | "));
    }

    private static String megabytes(long bytes) {
        return BigDecimal.valueOf(bytes / 1048576.0)
                .setScale(bytes < 10 << 20 ? 1 : 0, RoundingMode.DOWN)
                .stripTrailingZeros()
                .toPlainString();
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
            case EACH_NODE -> "for each node";
            case EACH_ACCOUNT -> "for each account";
            case EACH_FURTHER_SERVICE -> "for each further service";
            case EACH_SERVICE_WITH_LINKS -> "with links, for each service";
            case EACH_PEER -> "for each other node";
            case EACH_PEER_WITH_JETSTREAM -> "with JetStream, for each other node";
        };
    }
}
