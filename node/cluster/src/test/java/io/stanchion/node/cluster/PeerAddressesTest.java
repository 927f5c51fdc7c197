package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.raftsm.ratis.GroupMember;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Who says where the other nodes are, and who is believed. */
class PeerAddressesTest {
    private final List<Collection<GroupMember>> changes = new ArrayList<>();
    private final PeerAddresses known = new PeerAddresses("a", places("file", "a", "b", "c"), changes::add);

    @Test
    void shouldKnowTheNodesOfTheConfigurationUntilTheLogNamesOthers() {
        assertThat(known.members()).containsExactly("b", "c");
        known.follow(places("log", "a", "b", "d"));
        assertThat(known.members()).containsExactly("b", "d");
        assertThat(known.all()).containsExactly("b", "c", "d");
        assertThat(known.inFile()).containsExactly("b", "c");
        assertThat(hosts()).containsExactly("log-b", "file-c", "log-d");
        assertThat(changes).hasSize(1).last().isEqualTo(known.addresses());
    }

    @Test
    void shouldBelieveANodeThatHearsOfALeaderMoreThanItsLogUntilTheLogGoesOn() {
        known.follow(places("log", "a", "b", "c"));
        known.learn(reply("b", "a", "b", "d"));
        assertThat(hosts()).containsExactly("told-b", "log-c", "told-d");
        assertThat(known.members()).as("they are told when the log says so").containsExactly("b", "c");
        known.follow(places("log", "a", "b", "d"));
        assertThat(hosts()).containsExactly("log-b", "file-c", "log-d");
    }

    @Test
    void shouldLearnOnlyWhatNobodyElseHasSaidFromANodeWithoutALeader() {
        known.learn(reply("", "a", "b", "d"));
        assertThat(hosts()).containsExactly("file-b", "file-c", "told-d");
    }

    @Test
    void shouldSayNothingTwice() {
        known.follow(places("log", "a", "b"));
        known.follow(places("log", "a", "b"));
        known.follow(List.of());
        assertThat(changes).hasSize(1);
        assertThat(known.members()).containsExactly("b");
    }

    private List<String> hosts() {
        return known.addresses().stream().map(GroupMember::host).toList();
    }

    private static PeerStateReply reply(String leader, String... members) {
        return PeerStateReply.newBuilder()
                .setLeader(leader)
                .addAllMembers(places("told", members).stream()
                        .map(GroupMember::toProto)
                        .toList())
                .build();
    }

    private static List<GroupMember> places(String where, String... ids) {
        return Stream.of(ids)
                .map(id -> new GroupMember(id, where + "-" + id, 4300, 4301))
                .toList();
    }
}
