package io.stanchion.node.server.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OwnTermTest {
    private long nowNanos;
    private final OwnTerm own = new OwnTerm(() -> nowNanos);

    @Test
    void shouldPublishForItsOwnEntriesUntilShortlyAfterItHasSteppedDown() {
        assertThat(own.publishesFor(7)).isFalse();
        own.begin(7);
        nowNanos += OwnTerm.GRACE_NANOS;
        own.end();

        assertThat(own.publishesFor(7)).isTrue();
        assertThat(own.publishesFor(8)).isFalse();
        nowNanos += OwnTerm.GRACE_NANOS;
        assertThat(own.publishesFor(7)).isFalse();
    }
}
