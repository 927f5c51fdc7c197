package io.stanchion.gateway.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LinkGroupTest {
    @Test
    void shouldNotLetAUserClaimTheGroupOfAnother() {
        assertThat(List.of(
                        LinkGroup.ofDiallingHub("A", "ann/x", "hub", "B"),
                        LinkGroup.ofDiallingHub("A", "ann", "x/hub", "B"),
                        LinkGroup.ofDiallingHub("A", "ann%2Fx", "hub", "B"),
                        LinkGroup.ofDiallingHub("A", "ann", "hub", "B"),
                        LinkGroup.ofDiallingHub("A", "ann", "hub", "C"),
                        LinkGroup.ofDiallingHub("A", "eve", "hub", "B")))
                .doesNotHaveDuplicates();
    }

    @Test
    void shouldJoinOnlyTheUnrestrictedUsersOfOneAccount() {
        assertThat(groupOf("A", "ann", false))
                .isEqualTo(groupOf("A", "CN=bob/x", false))
                .isNotIn(groupOf("B", "ann", false), groupOf("A", "*", true), groupOf("A", "", true));
        assertThat(groupOf("A", "ann", true)).isNotEqualTo(groupOf("A", "eve", true));
    }

    private static LinkGroup groupOf(String account, String user, boolean isRestricted) {
        return new HubLogin(LinkGroup.ofDiallingHub(account, user, "hub", "B"), isRestricted).group();
    }

    @Test
    void shouldHaveTheSameNameInTheLogAndOnOtherNodes() {
        for (String cluster : List.of(
                "half" + (char) 0xD800, "x" + Character.toString(0x1F600).repeat(50))) {
            String name = LinkGroup.ofDiallingHub("A", "ann", cluster, "").name();

            assertThat(new String(name.getBytes(UTF_8), UTF_8)).isEqualTo(name);
        }
    }

    @Test
    void shouldDropOnlyHubsOfTheAccountsAndUsersWithTheMost() {
        List<LinkGroup> honest = List.of(
                new LinkGroup("routes", true),
                LinkGroup.ofDiallingHub("A", "zoe", "hub", ""),
                LinkGroup.ofDiallingHub("Z", "zoe", "first", ""),
                LinkGroup.ofDiallingHub("Z", "zoe", "second", ""));
        Set<LinkGroup> all = new HashSet<>(honest);
        for (int i = 0; i < 1000; i++) {
            all.add(LinkGroup.ofDiallingHub("A", "eve", "hub" + i, ""));
            all.add(LinkGroup.ofDiallingHub("B", "user" + i, "hub", ""));
        }

        assertThat(LinkGroup.withinLimit(all))
                .hasSize(LinkGroup.DIALLING_HUBS_MAX + 1)
                .containsAll(honest);
    }
}
