package io.stanchion.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.admin.ChannelInfo;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AdminQueriesTest {
    private static List<ChannelInfo> channels(String name) {
        return Collections.nCopies(
                ChannelInventory.LIST_MAX,
                ChannelInfo.newBuilder().setName(name).build());
    }

    @Test
    void shouldShortenOnlyAListOfLongNames() {
        assertThat(AdminQueries.fitting(channels("orders"))).hasSize(ChannelInventory.LIST_MAX);
        assertThat(AdminQueries.fitting(channels("x".repeat(1_021)))).hasSize(AdminQueries.LIST_BYTES_MAX / 1_024);
    }
}
