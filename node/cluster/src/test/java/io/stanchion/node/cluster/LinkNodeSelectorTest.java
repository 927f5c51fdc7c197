package io.stanchion.node.cluster;

import static io.stanchion.node.cluster.LinkNodeSelector.FEWER_LINKS_NANOS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.link.LinkGroup;
import io.stanchion.raftsm.command.AssignLinks;
import io.stanchion.raftsm.model.LinkAssignment;
import io.stanchion.raftsm.model.ServingNodeAssignments;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinkNodeSelectorTest {
    private static final LinkGroup HUB = new LinkGroup("hub", true);
    private static final LinkGroup ROUTES = new LinkGroup("routes", true);
    private static final LinkGroup FAR = new LinkGroup("gateway far", false);

    private final LinkNodeSelector leaderA = new LinkNodeSelector("a");

    @Test
    void shouldPreferAFollower() {
        assertThat(leaderA.select(List.of(reach("a", HUB, 1), reach("c", HUB, 1), reach("b", HUB, 1)), List.of(), 0))
                .containsExactly(new AssignLinks("hub", "b", 1, 0));
    }

    @Test
    void shouldChooseTheLeaderIfItReachesMoreServers() {
        assertThat(leaderA.select(List.of(reach("a", ROUTES, 2), reach("b", ROUTES, 1)), List.of(), 0))
                .containsExactly(new AssignLinks("routes", "a", 1, 0));
    }

    @Test
    void shouldKeepAServingNodeThatHasBecomeTheLeader() {
        assertThat(leaderA.select(List.of(reach("a", HUB, 1), reach("b", HUB, 1)), servedBy("a", HUB), 0))
                .isEmpty();
    }

    @Test
    void shouldReplaceAServingNodeWithoutTheLinkAtOnce() {
        assertThat(leaderA.select(List.of(reach("c", HUB, 1), reach("b", ROUTES, 1)), servedBy("b", HUB), 0))
                .containsExactlyInAnyOrder(new AssignLinks("hub", "c", 1, 5), new AssignLinks("routes", "b", 1, 0));
    }

    @Test
    void shouldGiveARestartedNodeANewEpoch() {
        assertThat(leaderA.select(List.of(new OpenLinkCount("b", 2, HUB, 1)), servedBy("b", HUB), 0))
                .containsExactly(new AssignLinks("hub", "b", 2, 5));
    }

    @Test
    void shouldMakeRoomOnlyAtTheExpenseOfLinksThatAreGone() {
        ServingNodeAssignments log = new ServingNodeAssignments(() -> {});
        log.assign(ROUTES.name(), "b", 1, 0);
        for (int i = 1; i < ServingNodeAssignments.SIZE_MAX - 1; i++) {
            log.assign(LinkGroup.ofDiallingHub("A", "gone" + i, "hub", "").name(), "b", 1, 0);
        }
        List<OpenLinkCount> reaches = new ArrayList<>(List.of(reach("b", ROUTES, 1)));
        for (int i = 0; i < 3; i++) {
            reaches.add(reach("b", LinkGroup.ofDiallingHub("A", "ann", "hub" + i, ""), 1));
        }

        for (AssignLinks change : leaderA.select(reaches, log.all(), 0)) {
            log.assign(change.name(), change.nodeId(), change.incarnation(), change.replaces());
        }

        assertThat(leaderA.select(reaches, log.all(), 0)).isEmpty();
    }

    @Test
    void shouldAssignNothingIfEveryNodeServes() {
        assertThat(leaderA.select(List.of(reach("b", FAR, 1)), List.of(), 0)).isEmpty();
    }

    @Test
    void shouldReplaceAServingNodeThatReachesFewerServersForASecondInARow() {
        List<OpenLinkCount> fewer = List.of(reach("b", ROUTES, 1), reach("c", ROUTES, 2));
        List<OpenLinkCount> equal = List.of(reach("b", ROUTES, 2), reach("c", ROUTES, 2));
        List<LinkAssignment> assignments = servedBy("b", ROUTES);

        assertThat(leaderA.select(fewer, assignments, 0)).isEmpty();
        assertThat(leaderA.select(equal, assignments, 1)).isEmpty();
        assertThat(leaderA.select(fewer, assignments, 2)).isEmpty();
        assertThat(leaderA.select(fewer, assignments, FEWER_LINKS_NANOS_MAX + 1))
                .isEmpty();
        assertThat(leaderA.select(fewer, assignments, FEWER_LINKS_NANOS_MAX + 2))
                .containsExactly(new AssignLinks("routes", "c", 1, 5));
    }

    @Test
    void shouldTransferLeadershipOnlyToANodeThatLosesNoLink() {
        assertThat(leaderA.betterLeaders(List.of(
                        reach("a", ROUTES, 2),
                        reach("b", ROUTES, 2),
                        reach("b", FAR, 1),
                        reach("c", ROUTES, 1),
                        reach("c", FAR, 1),
                        reach("d", ROUTES, 2))))
                .containsExactly("b");
        assertThat(leaderA.betterLeaders(List.of(reach("c", HUB, 1)))).containsExactly("c");
    }

    @Test
    void shouldNotTransferLeadershipForLinksThatAUserOpens() {
        assertThat(leaderA.betterLeaders(List.of(reach("b", LinkGroup.ofDiallingHub("SHOP", "ann", "hub", "$G"), 1))))
                .isEmpty();
    }

    @Test
    void shouldIgnoreANodeOnlyAfterItWasSilentInSeveralPollsInARow() {
        List<OpenLinkCount> all = List.of(reach("a", HUB, 1), reach("b", HUB, 1), reach("b", ROUTES, 1));
        for (int silence = 0; silence < 2; silence++) {
            assertThat(leaderA.answering(all, nodeId -> false)).isEqualTo(all);
            for (int poll = 0; poll < LinkNodeSelector.SILENT_POLLS_MAX; poll++) {
                assertThat(leaderA.answering(all, nodeId -> true)).isEqualTo(all);
            }
        }

        assertThat(leaderA.answering(all, nodeId -> true)).containsExactly(reach("a", HUB, 1));
    }

    @Test
    void shouldReadWhatAnotherNodeReports() {
        OpenLinkCount reach = new OpenLinkCount("node b", 17, new LinkGroup("gateway two\nlines", false), 3);

        assertThat(OpenLinkCount.parse(reach.toText())).contains(reach);
        assertThat(OpenLinkCount.parse("b\nlater\nversion\ntrue\nhub")).isEmpty();
    }

    private static OpenLinkCount reach(String nodeId, LinkGroup group, int links) {
        return new OpenLinkCount(nodeId, 1, group, links);
    }

    private static List<LinkAssignment> servedBy(String nodeId, LinkGroup group) {
        return List.of(new LinkAssignment(group.name(), nodeId, 1, 5));
    }
}
