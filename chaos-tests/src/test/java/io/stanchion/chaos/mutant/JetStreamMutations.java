package io.stanchion.chaos.mutant;

import io.stanchion.proto.jetstream.ApiError;
import net.bytebuddy.asm.Advice;

/** Code that is woven into how a node serves JetStream. It becomes part of the node's methods, so it may use no lambdas. */
final class JetStreamMutations {
    private JetStreamMutations() {}

    /** A leader answers reads without asking whether a majority is still in its term. */
    static final class TrustLeadership {
        private TrustLeadership() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // what is assigned to it is returned
        static void exit(@Advice.Return(readOnly = false) boolean isConfirmed) {
            isConfirmed = true;
        }
    }

    /** A compare-and-set is stored whatever the revision of its key. */
    static final class MeetAnyExpectation {
        private MeetAnyExpectation() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // what is assigned to it is returned
        static void exit(@Advice.Return(readOnly = false) ApiError error) {
            error = null;
        }
    }

    /** No message ID is known. */
    static final class ForgetIds {
        private ForgetIds() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // what is assigned to it is returned
        static void exit(@Advice.Return(readOnly = false) long sequence) {
            sequence = 0;
        }
    }
}
