package io.stanchion.chaos.mutant;

import io.stanchion.gateway.core.MessagePage;
import io.stanchion.proto.command.DeadLetterProto;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import net.bytebuddy.asm.Advice;

/** Code that is woven into what a node delivers. It becomes part of them, so it may use nothing but the JDK and their own classes. */
final class DeliveryMutations {
    private DeliveryMutations() {}

    /** A redelivery looks like a first delivery. */
    static final class DropFlag {
        private DropFlag() {}

        @Advice.OnMethodEnter
        @SuppressWarnings("UnusedVariable") // what is assigned to it goes to the field
        static void enter(@Advice.FieldValue(value = "redeliveryCount", readOnly = false) int redeliveryCount) {
            redeliveryCount = 0;
        }
    }

    /** A first delivery looks like a redelivery. */
    static final class SetFlag {
        private SetFlag() {}

        @Advice.OnMethodEnter
        @SuppressWarnings("UnusedVariable") // what is assigned to it goes to the field
        static void enter(@Advice.FieldValue(value = "redeliveryCount", readOnly = false) int redeliveryCount) {
            redeliveryCount++;
        }
    }

    /** A page that is sent as a whole has its messages in reverse order. */
    static final class ReversePage {
        private ReversePage() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // what is assigned to it is returned
        static void exit(@Advice.Return(readOnly = false) MessagePage page) {
            byte[] bytes = new byte[page.length()];
            int[] ends = new int[page.count()];
            for (int i = 0; i < ends.length; i++) {
                System.arraycopy(
                        page.array(), page.start(i), bytes, bytes.length - page.end(i), page.end(i) - page.start(i));
                ends[ends.length - 1 - i] = bytes.length - page.start(i);
            }
            page = new MessagePage(page.subject(), bytes, ends, page.term(), page.recipient());
        }
    }

    /** Messages that leave a page one by one, as for prefetching, do so in reverse order. */
    static final class Reorder {
        private Reorder() {}

        @Advice.OnMethodEnter
        static void enter(
                @Advice.Argument(value = 0, readOnly = false) int index, @Advice.FieldValue("count") int count) {
            index = count - 1 - index;
        }
    }

    /** A new leader treats the deliveries of its predecessor after the last report as new messages. */
    static final class NoDoubt {
        private NoDoubt() {}

        @Advice.OnMethodEnter
        @SuppressWarnings("UnusedVariable") // what is assigned to it goes to the argument
        static void enter(@Advice.Argument(value = 0, readOnly = false) long sequence) {
            sequence = 0;
        }
    }

    /** The leader settles a message that was delivered too often, and stores no dead letter. */
    static final class SettleOnly {
        private SettleOnly() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // what is assigned to it is returned
        static void exit(@Advice.Return(readOnly = false) DeadLetterProto letter) {
            letter = letter == null
                    ? null
                    : letter.toBuilder().clearChannel().clearRecord().build();
        }
    }

    /** An acknowledgement is applied to its message, and to the next one, which may have been lost on its way. */
    static final class AckNextToo {
        private AckNextToo() {}

        @Advice.OnMethodEnter
        @SuppressWarnings("UnusedVariable") // what is assigned to it goes to the argument
        static void enter(@Advice.Argument(value = 0, readOnly = false) SequenceRanges done) {
            done = done.with(done.last(done.ranges() - 1) + 1);
        }
    }
}
