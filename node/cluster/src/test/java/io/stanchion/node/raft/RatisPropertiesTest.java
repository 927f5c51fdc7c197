package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.ElectionTimeouts;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.LogBudget;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;

class RatisPropertiesTest {
    @Test
    void shouldNotLetRatisCloseAServerThatWasSuspendedForAYear() {
        List<GroupMember> voters = List.of(new GroupMember("a", "127.0.0.1", 1, 2));
        RaftSettings settings =
                new RaftSettings("orders", "a", "127.0.0.1", voters, true, new ElectionTimeouts(300, 600, 300));

        RaftProperties properties = RatisProperties.of(settings, LogBudget.defaults(), Path.of("raft"));

        assertThat(RaftServerConfigKeys.closeThreshold(properties))
                .isGreaterThan(TimeDuration.valueOf(365, TimeUnit.DAYS));
    }
}
