package io.stanchion.gateway.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.JetStreamError;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StorageReserveTest {
    private static final int KB = 1024;
    private static final StorageReserve.Write WITH_ROOM = mayUseReserve -> completedFuture(1L);
    private static final StorageReserve.Write WHILE_FULL = whileFull(completedFuture(1L));

    private final StorageReserve reserve = new StorageReserve(() -> 3);

    private static StorageReserve.Write whileFull(CompletableFuture<Long> withReserve) {
        return mayUseReserve -> mayUseReserve
                ? withReserve
                : failedFuture(SessionException.of(JetStreamError.INSUFFICIENT_RESOURCES.toProto()));
    }

    /** Returns the kilobytes that the account has got. */
    private int exhaust(String account) {
        int taken = 0;
        for (int i = 0; i < 600; i++) {
            taken += reserve.write(account, KB, WHILE_FULL).isCompletedExceptionally() ? 0 : 1;
        }
        return taken;
    }

    @Test
    void shouldLeaveHalfOfTheRestToOtherAccounts() {
        assertThat(exhaust("A")).isEqualTo(512);
        assertThat(exhaust("B")).isEqualTo(256);
        assertThat(reserve.write("A", 0, WHILE_FULL)).isCompleted();
    }

    @Test
    void shouldLendAgainWhenARecordShrinksOrTheStorageHasRoom() {
        exhaust("A");
        assertThat(reserve.write("A", -7 * KB, WHILE_FULL)).isCompleted();
        assertThat(exhaust("A")).isEqualTo(7);

        assertThat(reserve.write("A", KB, WITH_ROOM)).isCompleted();
        assertThat(exhaust("A")).isEqualTo(512);
    }

    @Test
    void shouldChargeAWriteInFlightUntilItIsRefused() {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        assertThat(reserve.write("A", 500 * KB, whileFull(answer))).isNotDone();
        assertThat(reserve.write("A", KB, WITH_ROOM)).isCompleted();
        assertThat(exhaust("A")).isEqualTo(12);

        answer.completeExceptionally(SessionException.replaced());
        assertThat(exhaust("A")).isEqualTo(500);
    }
}
