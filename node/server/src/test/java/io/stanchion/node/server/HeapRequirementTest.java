package io.stanchion.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.testkit.TestOperator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeapRequirementTest {
    private static final long MIB = 1 << 20;

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    Path directory;

    private NodeConfig config(String settings) throws Exception {
        return load("streaming { store: memory, " + settings + " }");
    }

    private NodeConfig load(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("node.conf"), text);
        return ((ConfigLoader.Run) new ConfigLoader(ProgramName.STANCHION).load("-c", file.toString())).config();
    }

    @Test
    void shouldHoldAllPoolsOfASingleNodeInEachHeapFrom192Megabytes() throws Exception {
        assertFitsFrom(192, load("http: 8222\njetstream: enabled\nstreaming { store: memory }"));
    }

    @Test
    void shouldHoldAllPoolsOfOneOfThreeNodesInEachHeapFrom448Megabytes() throws Exception {
        assertFitsFrom(448, load("""
                http: 8222, jetstream: enabled
                streaming { dir: data, cluster { node_id: a, peers: ["a=127.0.0.1:7000", "b=127.0.0.1:7010", "c=127.0.0.1:7020"] } }
                """));
    }

    private static void assertFitsFrom(long firstMegabytes, NodeConfig config) {
        for (long megabytes = firstMegabytes; megabytes <= 5120; megabytes++) {
            assertThat(HeapRequirement.warning(config, megabytes * MIB)).isEmpty();
        }
    }

    @Test
    void shouldNameAHeapThatIsEnough() throws Exception {
        assertThat(HeapRequirement.warning(config(""), 48 * MIB).orElseThrow())
                .contains("the heap of 48 MB", "set STANCHION_HEAP to at least 128m", "320 MB of memory beyond that");
        assertThat(HeapRequirement.warning(config(""), 128 * MIB * 8 / 9)).isEmpty();
    }

    private long fittedMegabytes(NodeConfig config, long heapMegabytes) {
        return HeapRequirement.fitPayload(config.with(new MemoryPlan(heapMegabytes * MIB)), warnings::add)
                        .gateway()
                        .limits()
                        .payloadMaxBytes()
                / MIB;
    }

    @Test
    void shouldLowerAMaxPayloadThatTheHeapCannotCarry() throws Exception {
        assertThat(fittedMegabytes(withMaxPayload("1MB"), 128)).isEqualTo(1);
        assertThat(fittedMegabytes(withMaxPayload("32MB"), 1024)).isEqualTo(32);
        assertThat(fittedMegabytes(withMaxPayload("256MB"), 16_384)).isEqualTo(64);
        assertThat(fittedMegabytes(withMaxPayload("64MB"), 2048)).isEqualTo(64);
        assertThat(warnings).isEmpty();

        assertThat(fittedMegabytes(withMaxPayload("64MB"), 1024)).isEqualTo(32);
        assertThat(fittedMegabytes(withMaxPayload("2MB"), 48)).isEqualTo(1);
        assertThat(warnings.get(0)).contains("from 64MB to 32MB", "the heap of 1024 MB", "at least 2304");
        assertThat(warnings.get(1)).contains("from 2MB to 1MB", "at least 128");
    }

    @Test
    void shouldGiveTheBudgetAQuarterOfTheHeapAndAtMostAThird() throws Exception {
        assertThat(HeapRequirement.budgetBytes(config(""), 256 * MIB)).isEqualTo(64 * MIB);
        assertThat(HeapRequirement.budgetBytes(config("max_memory: 32MB"), 256 * MIB))
                .isEqualTo(32 * MIB);
        assertThat(HeapRequirement.budgetBytes(config("max_memory: 1GB"), 300 * MIB))
                .isEqualTo(100 * MIB);
    }

    @Test
    void shouldLowerMaxPayloadIfConfiguredLimitsLeaveNoRoom() throws Exception {
        String settings = "max_payload: 8MB\njetstream: enabled\nstreaming { store: memory, parked_bytes: %dMB }";

        assertThat(fittedMegabytes(load(settings.formatted(200)), 1024)).isEqualTo(8);
        assertThat(fittedMegabytes(load(settings.formatted(210)), 1024)).isEqualTo(1);
    }

    @Test
    void shouldGiveTheSpareRoomOfALargeHeapToTheDefaultBudget() throws Exception {
        assertThat(HeapRequirement.budgetBytes(config(""), 4096 * MIB) / MIB).isEqualTo(1365);

        NodeConfig tight = config("parked_bytes: 1200MB");
        assertThat(HeapRequirement.budgetBytes(tight, 4096 * MIB) / MIB).isStrictlyBetween(1024L, 1365L);
        assertThat(HeapRequirement.warning(tight, 4096 * MIB)).isEmpty();
    }

    @Test
    void shouldLeaveTheSpareRoomToTheAccountsOfAResolver() throws Exception {
        assertThat(budgetMibWithResolver("MEMORY")).isEqualTo(1365);
        assertThat(budgetMibWithResolver("{ type: full, dir: '" + directory + "' }"))
                .isEqualTo(1024);
        assertThat(budgetMibWithResolver("'URL(http://127.0.0.1:1/)'")).isEqualTo(1024);
    }

    private long budgetMibWithResolver(String resolver) throws Exception {
        TestOperator operator = new TestOperator();
        NodeConfig config =
                load("""
                operator: "%s", resolver: %s, system_account: %s
                resolver_preload { %3$s: "%s" }
                streaming { store: memory }
                """.formatted(operator.operatorJwt(""), resolver, operator.accountId(), operator.accountJwt()));
        return HeapRequirement.budgetBytes(config, 4096 * MIB) / MIB;
    }

    private NodeConfig withMaxPayload(String size) throws Exception {
        return load("max_payload: " + size + "\nstreaming { store: memory }");
    }

    @Test
    void shouldCountLinksOnlyIfThereAreSome() throws Exception {
        NodeConfig hub = load("leafnodes { port: 7422 }");

        MemoryPlan plan = new MemoryPlan(2048 * MIB);

        assertThat(HeapRequirement.sum(hub, plan, pool -> true) - HeapRequirement.sum(config(""), plan, pool -> true))
                .isEqualTo((16 + 8) * MIB);
    }

    @Test
    void shouldCountTheConfiguredLimits() throws Exception {
        assertThat(HeapRequirement.warning(config("parked_bytes: 400MB"), 910 * MIB))
                .isPresent();
        assertThat(HeapRequirement.warning(config("max_memory: 1MB"), 80 * MIB)).isEmpty();
    }

    @Test
    void shouldLimitTheBudgetToThatOfASmallerMember() throws Exception {
        MemoryPlan large = new MemoryPlan(5120 * MIB);

        assertThat(HeapRequirement.budgetCapBytes(config("").with(large), 1200 * MIB))
                .isEqualTo(300 * MIB);
        assertThat(HeapRequirement.budgetCapBytes(config("max_memory: 1GB").with(large), 1200 * MIB))
                .isEqualTo(400 * MIB);
    }
}
