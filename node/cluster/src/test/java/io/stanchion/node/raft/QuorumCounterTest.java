package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each letter is a node. */
class QuorumCounterTest {
    @ParameterizedTest
    @CsvSource({
        "a, a, '', true",
        "a, '', '', false",
        "ab, abc, '', true",
        "ad, abc, '', false",
        "ab, abcd, '', false",
        "a, ab, a, false",
        "ade, abcde, abc, false",
        "ab, abcde, abc, false",
        "abe, abcde, abc, true"
    })
    void shouldNeedAMajorityOfTheNewAndOfTheOldMembers(
            String nodes, String current, String previous, boolean areQuorum) {
        assertThat(QuorumCounter.areQuorum(Set.of(nodes.split("", 0)), peers(current), peers(previous)))
                .isEqualTo(areQuorum);
    }

    private static List<RaftPeer> peers(String ids) {
        return ids.chars()
                .mapToObj(id ->
                        RaftPeer.newBuilder().setId(Character.toString(id)).build())
                .toList();
    }
}
