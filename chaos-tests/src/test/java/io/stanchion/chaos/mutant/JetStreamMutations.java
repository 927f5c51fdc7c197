package io.stanchion.chaos.mutant;

import com.google.protobuf.ByteString;
import io.stanchion.node.calls.LeaderCallEndpoint;
import io.stanchion.node.calls.LeaderRequestHandler;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.raftsm.store.WaitingReader;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import net.bytebuddy.asm.Advice;

/** Code that is woven into how a node serves JetStream. It becomes part of the node's methods, so it may use no lambdas. */
final class JetStreamMutations {
    private JetStreamMutations() {}

    /** A node answers a get from its own replica, without asking the leader. */
    static final class ReadOwnReplica {
        private ReadOwnReplica() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter(
                @Advice.Argument(0) LeaderRequest request,
                @Advice.Argument(2) Consumer<LeaderReply> onReply,
                @Advice.FieldValue("ownServer") Object ownServer)
                throws Exception {
            if (!request.getRead().hasMessage()) {
                return false;
            }
            Field captured = ownServer.getClass().getDeclaredFields()[0]; // the lambda holds its endpoint
            captured.setAccessible(true);
            Object server = ((LeaderCallEndpoint) captured.get(ownServer)).server();
            Field queries = server.getClass().getDeclaredField("jetStream");
            queries.setAccessible(true);
            BooleanSupplier never = MethodHandleProxies.asInterfaceInstance(
                    BooleanSupplier.class, MethodHandles.constant(boolean.class, false));
            QueryReply reply = ((LeaderRequestHandler) queries.get(server))
                    .read(request.getAccount(), request.getRead(), never, WaitingReader.Policy.NEVER);
            onReply.accept(LeaderReply.newBuilder().setRead(reply).build());
            return true;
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

    /** What NATS Streaming publishes to a view is stored twice in its stream. */
    static final class RepeatRun {
        private RepeatRun() {}

        @Advice.OnMethodExit
        static void exit(@Advice.Return(readOnly = false) ByteString run) {
            run = ByteString.copyFrom(run.concat(run).toByteArray());
        }
    }

    /** No two messages have the same key, so none waits for another. */
    static final class MakeKeysUnique {
        private MakeKeysUnique() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // what is assigned to it is returned
        static void exit(@Advice.Return(readOnly = false) String key) {
            key = Long.toString(System.nanoTime());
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
