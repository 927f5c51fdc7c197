package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.protocol.exceptions.TransferLeadershipException;
import org.junit.jupiter.api.Test;

/** What an operator is told when Ratis refuses a change. */
class RatisAdminClientTest {
    @Test
    void shouldSendAnOperatorToTheNextLeaderWhenThisOneCeasesToLead() {
        assertThat(RatisAdminClient.refused(new NotLeaderException(null, null, null)))
                .isInstanceOf(RaftAdmin.NotLeaderException.class);
        assertThat(RatisAdminClient.refused(new LeaderSteppingDownException("stepping down")))
                .isInstanceOf(RaftAdmin.NotLeaderException.class);
    }

    @Test
    void shouldSayThatAnotherChangeIsUnderWay() {
        assertThat(RatisAdminClient.refused(new ReconfigurationInProgressException("conf: {peers:[...]}")))
                .hasMessageContaining("a change of the members is under way")
                .hasMessageNotContaining("conf:");
        assertThat(RatisAdminClient.refused(new TransferLeadershipException(
                        "a@group refused to transfer leadership to peer b when raft reconfiguration in progress.")))
                .hasMessageContaining("leadership cannot be transferred");
    }

    @Test
    void shouldSayWhatToDoAboutANodeThatDoesNotCatchUpAndAboutAGroupThatIsAnother() {
        assertThat(RatisAdminClient.refused(new ReconfigurationTimeoutException("fail")))
                .hasMessageContaining("does not catch up, and nothing was changed");
        assertThat(RatisAdminClient.refused(new SetConfigurationException("current configuration is different")))
                .hasMessageContaining("another request has just changed the members");
    }
}
