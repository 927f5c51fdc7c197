package io.stanchion.gateway.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.link.NodeMetadata.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeMetadataTest {
    private final NodeMetadata facts = new NodeMetadata();

    @Test
    void shouldReportOnlyChangesOfTheUnionOfOneTopic() {
        List<Set<String>> heard = new ArrayList<>();
        var unused = facts.listen(Topic.REMOTE_CLUSTER, () -> heard.add(facts.ofOthers(Topic.REMOTE_CLUSTER)));

        facts.setPeer("b", Map.of(Topic.REMOTE_CLUSTER, List.of("west")));
        facts.setPeer("c", Map.of(Topic.REMOTE_CLUSTER, List.of("west"), Topic.LEAF_URL, List.of("c:7422")));
        facts.setPeer("b", Map.of());
        facts.setPeer("c", Map.of());

        assertThat(heard).containsExactly(Set.of("west"), Set.of());
    }

    @Test
    void shouldSendOwnValuesOnlyWhenTheyChange() {
        List<Map<Topic, Set<String>>> sent = new ArrayList<>();
        facts.onOwnChange(() -> sent.add(facts.own()));

        facts.set(Topic.LEAF_URL, List.of("a:7422"));
        facts.set(Topic.LEAF_URL, List.of("a:7422"));
        facts.set(Topic.GATEWAY_URL, List.of());
        facts.set(Topic.LEAF_URL, List.of());

        assertThat(sent).containsExactly(Map.of(Topic.LEAF_URL, Set.of("a:7422")), Map.of());
    }

    @Test
    void shouldDropValuesBeyondTheLimits() {
        List<String> many = IntStream.rangeClosed(0, NodeMetadata.VALUES_MAX)
                .mapToObj(i -> "c" + i)
                .toList();

        facts.set(Topic.REMOTE_CLUSTER, many);
        facts.setPeer("b", Map.of(Topic.LEAF_URL, List.of("x".repeat(NodeMetadata.VALUE_LENGTH_MAX + 1), "b:7422")));

        assertThat(facts.ofAll(Topic.REMOTE_CLUSTER)).hasSize(NodeMetadata.VALUES_MAX);
        assertThat(facts.ofAll(Topic.LEAF_URL)).containsExactly("b:7422");
    }
}
