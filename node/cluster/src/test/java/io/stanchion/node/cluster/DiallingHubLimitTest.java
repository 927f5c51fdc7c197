package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.link.LinkGroup;
import io.stanchion.limit.Limit;
import io.stanchion.limit.LimitCounters;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DiallingHubLimitTest {
    @Test
    void shouldCountEachHubBeyondTheLimitOnce() {
        LimitCounters counters = new LimitCounters();
        DiallingHubLimit limit = new DiallingHubLimit(counters);
        List<OpenLinkCount> all = IntStream.range(0, LinkGroup.DIALLING_HUBS_MAX + 2)
                .mapToObj(i -> new OpenLinkCount("a", 1, LinkGroup.ofDiallingHub("A", "eve", "hub" + i, ""), 2))
                .toList();

        for (int poll = 0; poll < 3; poll++) {
            assertThat(limit.admitted(all)).hasSize(LinkGroup.DIALLING_HUBS_MAX);
        }

        assertThat(counters.count(Limit.DIALLING_HUBS)).isEqualTo(2);
    }
}
