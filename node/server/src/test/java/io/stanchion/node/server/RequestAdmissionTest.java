package io.stanchion.node.server;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RequestAdmissionTest {
    private final AtomicBoolean clear = new AtomicBoolean(true);
    private final AtomicLong nanos = new AtomicLong();
    private final RequestAdmission admission = new RequestAdmission(clear::get, arrival -> stillLeads(), nanos::get);
    private boolean isDeposed;

    private boolean stillLeads() {
        if (isDeposed) {
            admission.close();
        }
        return !isDeposed;
    }

    @Test
    void shouldConfirmLeadershipAgainAfterAPause() {
        admission.open();
        assertThat(admission.await()).isTrue();

        isDeposed = true;
        nanos.addAndGet(RequestAdmission.CONFIRMATION_NANOS);

        assertThat(admission.await()).isFalse();
    }

    @Test
    void shouldLetNobodyInBeforeItIsOpen() {
        assertThat(admission.await()).isFalse();

        admission.open();

        assertThat(admission.await()).isTrue();
    }

    @Test
    void shouldMakeRequestsWaitUntilTheWayIsClear() throws Exception {
        clear.set(false);
        admission.open();
        CompletableFuture<Boolean> waiting = CompletableFuture.supplyAsync(admission::await);
        assertThat(waiting).isNotDone();

        clear.set(true);
        admission.wakeWaiters();

        assertThat(waiting.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void shouldDropWhatWaitsWhenAnotherLeads() throws Exception {
        clear.set(false);
        admission.open();
        CompletableFuture<Boolean> waiting = CompletableFuture.supplyAsync(admission::await);

        admission.close();

        assertThat(waiting.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isFalse();
    }

    @Test
    void aWaitingRequestNeedsTheLeaseOnlyForItsArrival() {
        AtomicLong firstAsked = new AtomicLong(-1);
        AtomicLong lastAsked = new AtomicLong(-1);
        RequestAdmission slow = new RequestAdmission(
                () -> true,
                time -> {
                    lastAsked.set(time);
                    return !firstAsked.compareAndSet(-1, time);
                },
                nanos::incrementAndGet);
        slow.open();
        assertThat(slow.await()).isTrue();
        assertThat(lastAsked.get()).isEqualTo(firstAsked.get());
    }
}
