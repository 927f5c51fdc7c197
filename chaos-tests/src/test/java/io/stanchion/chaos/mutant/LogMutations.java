package io.stanchion.chaos.mutant;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.bytecode.assign.Assigner;

/**
 * Code that is woven into what a node writes to its log and its database, and into how it votes. It becomes part of the
 * node's methods, so it may use nothing but the JDK and no lambdas, and finds the node's own classes by their names.
 */
final class LogMutations {
    private LogMutations() {}

    /** A publish is acknowledged as soon as it has arrived. */
    static final class AckAtOnce {
        private AckAtOnce() {}

        @Advice.OnMethodExit
        static void exit(@Advice.This Object publication) throws Exception {
            Method stored = publication.getClass().getDeclaredMethod("onStored");
            stored.setAccessible(true);
            stored.invoke(publication);
        }
    }

    /** A batch that comes again, because its answer was lost, is applied again. */
    static final class ForgetBatch {
        private ForgetBatch() {}

        @Advice.OnMethodEnter
        static void enter(@Advice.Argument(2) Object batch, @Advice.Argument(3) Object state) throws Exception {
            Object gateway = state.getClass()
                    .getMethod("producerState", String.class)
                    .invoke(state, batch.getClass().getMethod("getGateway").invoke(batch));
            Field incarnation = gateway.getClass().getDeclaredField("incarnation");
            Field last = gateway.getClass().getDeclaredField("lastNumber");
            incarnation.setAccessible(true);
            last.setAccessible(true);
            long number = (long) batch.getClass().getMethod("getNumber").invoke(batch);
            boolean same = incarnation
                    .get(gateway)
                    .equals(batch.getClass().getMethod("getIncarnation").invoke(batch));
            if (same && number <= last.getLong(gateway)) {
                last.setLong(gateway, number - 1);
            }
        }
    }

    /**
     * The stored position is ahead of the data: the data is written some writes later than the position that includes
     * it.
     */
    static final class WriteLate {
        private WriteLate() {}

        @Advice.OnMethodEnter
        @SuppressWarnings({"unchecked", "UnusedVariable"}) // we put it there; what is assigned goes to the method
        static void enter(
                @Advice.Argument(value = 0, readOnly = false, typing = Assigner.Typing.DYNAMIC) Object changes)
                throws Exception {
            Deque<Object> late = (Deque<Object>) System.getProperties().get("mutant.late");
            if (late == null) {
                late = new ArrayDeque<>();
                System.getProperties().put("mutant.late", late);
            }
            late.addLast(changes);
            Object old = late.size() > 6 ? late.removeFirst() : null;
            Class<?> type = changes.getClass();
            RecordComponent[] components = type.getRecordComponents();
            Object[] parts = new Object[components.length];
            Class<?>[] types = new Class<?>[components.length];
            for (int i = 0; i < components.length; i++) {
                Method part = components[i].getAccessor();
                part.setAccessible(true);
                types[i] = part.getReturnType();
                parts[i] = types[i] != List.class ? part.invoke(changes) : old == null ? List.of() : part.invoke(old);
            }
            Constructor<?> constructor = type.getDeclaredConstructor(types);
            constructor.setAccessible(true);
            changes = constructor.newInstance(parts);
        }
    }

    /** Data that was passed to the kernel counts as being on disk. */
    static final class SkipSync {
        private SkipSync() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // what is assigned to it goes to the field
        static void exit(@Advice.FieldValue(value = "forced", readOnly = false) boolean forced) {
            forced = true;
        }
    }

    /** A node that has lost its log votes as if it were new. */
    static final class VoteAnyway {
        private VoteAnyway() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter() {
            return true;
        }

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // what is assigned to it is what the method returns
        static void exit(@Advice.Return(readOnly = false) boolean may) {
            may = true;
        }
    }

    /** The requests of a link are applied although their node no longer serves that link. */
    static final class AdmitAnyEpoch {
        private AdmitAnyEpoch() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // what is assigned to it is what the method returns
        static void exit(@Advice.Return(readOnly = false) boolean admits) {
            admits = true;
        }
    }

    /** A node with rolled-back data ignores the watermarks that its peers remember. */
    static final class ForgetPromises {
        private ForgetPromises() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter() {
            return true;
        }

        /** Without this, the node would take itself for removed, and the mutant would be found because it does not start. */
        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // what is assigned to it is what the method returns
        static void exit(@Advice.Return(readOnly = false, typing = Assigner.Typing.DYNAMIC) Object isMember) {
            isMember = true;
        }
    }

    /** A node does not record which entries it has confirmed, so it takes a truncated log for complete. */
    static final class SkipMarks {
        private SkipMarks() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter() {
            return true;
        }
    }
}
