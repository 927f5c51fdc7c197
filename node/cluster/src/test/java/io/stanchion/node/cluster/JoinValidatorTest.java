package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.peer.AdminCalls;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.node.peer.ScriptedNode;
import io.stanchion.proto.peer.StatusReply;
import io.stanchion.raftsm.model.version.FeatureLevel;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who is let in at an address that an operator has typed. */
class JoinValidatorTest {
    private final JoinValidator joinValidator =
            new JoinValidator("orders", new AdminCalls(PeerTls.OFF), FeatureLevel::known);
    private ScriptedNode d;
    private GroupMember asked;

    @BeforeEach
    void start() throws IOException {
        d = ScriptedNode.start("orders", "d");
        asked = new GroupMember("d", "127.0.0.1", d.port(), d.port() + 1, "");
        d.status = StatusReply.newBuilder()
                .setNodeId("d")
                .setVersion("0.1.0")
                .setFeatureLevel(FeatureLevel.known())
                .setWaiting(true)
                .setSelf(new GroupMember("d", "d.example", d.port(), d.port() + 1, "d~f00d").toProto())
                .build();
    }

    @AfterEach
    void stop() {
        d.close();
    }

    @Test
    void shouldTakeTheNameInTheRaftGroupFromANodeThatWaits() throws Exception {
        assertThat(joinValidator.identify(asked)).isEqualTo(asked.withRaftId("d~f00d"));
    }

    @Test
    void shouldRefuseAnAddressWhereNobodyAnswers() {
        d.close();
        assertThatThrownBy(() -> joinValidator.identify(asked))
                .isInstanceOf(JoinValidator.NotStartedException.class)
                .hasMessage("no node answers this leader at 127.0.0.1:" + asked.peerPort());
    }

    /** The name of a pod resolves only when the pod has an address. This name is too long for DNS, so no query is sent. */
    @Test
    void shouldTakeANameThatDoesNotResolveForANodeThatHasNotStarted() {
        GroupMember unknown = new GroupMember("d", "d".repeat(64) + ".invalid", 6222, 6223, "");
        assertThatThrownBy(() -> joinValidator.identify(unknown))
                .isInstanceOf(JoinValidator.NotStartedException.class)
                .hasMessageEndingWith(".invalid:6222: the name does not resolve");
    }

    /** An alias of its address would make it a second member. */
    @Test
    void shouldRefuseTheAddressOfAnotherNode() {
        d.status = d.status.toBuilder().setNodeId("b").build();
        assertThatThrownBy(() -> joinValidator.identify(asked))
                .isExactlyInstanceOf(IOException.class)
                .hasMessageContaining("is node b, not d");
    }

    /** It would stop at the first log entry that it does not know. */
    @Test
    void shouldRefuseANodeWhoseProgramIsTooOldForTheCluster() {
        d.status = d.status.toBuilder().setVersion("0.0.9").setFeatureLevel(0).build();
        assertThatThrownBy(() -> joinValidator.identify(asked))
                .hasMessageContaining("runs a version that is too old: this cluster uses what is new in 0.1.0");
    }

    @Test
    void shouldRefuseANodeOfAnotherCluster() {
        assertThatThrownBy(() ->
                        new JoinValidator("invoices", new AdminCalls(PeerTls.OFF), FeatureLevel::known).identify(asked))
                .hasMessageContaining("is a node of cluster orders, not of invoices");
    }

    @Test
    void shouldRefuseANodeThatDoesNotWaitToBeAdded() {
        d.status = d.status.toBuilder()
                .setWaiting(false)
                .setNotReadyReason("its log is lost")
                .build();
        assertThatThrownBy(() -> joinValidator.identify(asked))
                .hasMessageContaining("does not wait to be added (its log is lost)")
                .hasMessageContaining("comes back by itself");
        d.status =
                d.status.toBuilder().clearSelf().setNotReadyReason("starting").build();
        assertThatThrownBy(() -> joinValidator.identify(asked))
                .isInstanceOf(JoinValidator.NotStartedException.class)
                .hasMessageContaining("is still starting");
    }

    @Test
    void shouldRefuseAWrongRaftPortAndNameTheRightOne() {
        GroupMember wrong = new GroupMember("d", "127.0.0.1", d.port(), 1, "");
        assertThatThrownBy(() -> joinValidator.identify(wrong))
                .hasMessageContaining("write d=127.0.0.1:" + d.port() + ":" + (d.port() + 1));
    }
}
