package io.stanchion.gateway.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import org.junit.jupiter.api.Test;

/** The part of the memory for subscriptions that only links can take. */
class LinkShareTest {
    private static final long HEAP_BYTES = MemoryPlan.ofWholeHeap().totalBytes();

    private final ClientMemoryQuota links = ClientMemoryQuota.forLinks(MemoryPlan.ofWholeHeap());

    @Test
    void shouldKeepClientsAndLinksTogetherWithinTheMemoryForSubscriptions() {
        ClientMemoryQuota clients = ClientMemoryQuota.forConnectionsAndSubscriptions(MemoryPlan.ofWholeHeap(), () -> 0);
        clients.setAside(links);
        clients.setAside(links);

        for (int i = 0; i < 4096; i++) {
            Owner owner = Owner.of("A" + i, "", i);
            clients.tryTake(owner, HEAP_BYTES >> 15, 0);
            links.tryTake(owner, HEAP_BYTES >> 15, 0);
        }

        long max = HEAP_BYTES / MemoryPool.SUBSCRIPTIONS.divisor();
        assertThat(clients.takenBytes() + links.takenBytes()).isBetween(max / 100 * 99, max);
    }

    @Test
    void shouldGiveOneLinkFourFifthsAndLeaveTheRestToOthers() {
        long percent = links.maxBytes() / 100;
        MemoryCharge large = new MemoryCharge(links, Owner.of("link 1", "", 1));

        assertThat(large.tryResize(79 * percent)).isTrue();
        assertThat(large.tryResize(81 * percent)).isFalse();
        assertThat(new MemoryCharge(links, Owner.of("link 2", "", 2)).tryResize(8 * percent))
                .isTrue();
    }
}
