package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.jetstream.AdvisoryPublisher.TransferEvent;
import io.stanchion.gateway.service.Caller;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ApiError;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A backup or a restore that has outlived its API request. It is charged to its user, and ends when its client is silent. All methods run on the
 * threads {@code jetstream-api}, one after the other, and none waits.
 */
abstract sealed class StreamTransfer permits StreamBackup, StreamRestore {

    /** The buffers of fixed size, and a page or a command of usual size. Also limits the number of transfers. */
    private static final int OVERHEAD_BYTES = 768 << 10;

    private static final long SILENCE_MILLIS_MAX = 15_000;

    final ApiCall call;
    final JetStreamContext service;
    final String startTime = JsonTimes.now();

    private final MemoryCharge charge;
    private SubscriptionHandle interest = () -> {};
    private Timers.@Nullable Timer timeout;
    private boolean hasEnded;

    /** An exception ends the transfer. */
    @FunctionalInterface
    interface Step {
        void run() throws ApiException, IOException;
    }

    StreamTransfer(ApiCall call) {
        this.call = call;
        service = call.context().service();
        charge = service.resources().newCharge(call.user());
    }

    /** Tells the client, and undoes what the transfer has begun. */
    abstract void onFailure(ApiError error);

    abstract ApiError errorOf(String problem);

    /** Thread-safe. */
    final void execute(Step step) {
        service.resources().execute(service.account(), call.user(), () -> {
            try {
                if (!hasEnded) {
                    step.run();
                }
            } catch (ApiException e) {
                fail(e.error());
            } catch (IOException e) {
                fail(errorOf(String.valueOf(e.getMessage())));
            } catch (RuntimeException e) {
                call.recordFault(e);
                fail(JetStreamError.UNAVAILABLE.toProto());
            }
        });
    }

    private void fail(ApiError error) {
        end();
        onFailure(error);
    }

    /** @param bytes all that the transfer holds besides its overhead and its request */
    final void reserve(long bytes) throws IOException {
        if (!charge.tryResize(OVERHEAD_BYTES + (long) ApiCall.BODY_COPIES * call.body().length + bytes)) {
            throw new IOException(
                    "this user has no memory left for it; run fewer requests at once, or raise STANCHION_HEAP");
        }
    }

    /** Other users can see the subject, so only the messages of the requesting user count. */
    final void listen(String pattern, Subscriber subscriber) {
        interest = service.router()
                .subscribe(
                        Subject.of(pattern),
                        null,
                        SubscriptionScope.NODE,
                        message -> message.sender() != null
                                && Caller.loginOf(message).equals(call.login())
                                && subscriber.deliver(message));
    }

    /** Fails the transfer unless {@link #cancelTimeout} follows in time. */
    final void awaitClient() {
        if (timeout == null) {
            timeout = service.timers()
                    .schedule(
                            SILENCE_MILLIS_MAX,
                            () -> execute(() -> {
                                throw new IOException("the client was silent for " + SILENCE_MILLIS_MAX / 1000 + " s");
                            }));
        }
    }

    final void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel();
            timeout = null;
        }
    }

    final void advise(TransferEvent event, Record... details) {
        call.context().advisories().publish(event, call, details);
    }

    final void end() {
        hasEnded = true;
        cancelTimeout();
        interest.close();
        charge.release();
    }
}
