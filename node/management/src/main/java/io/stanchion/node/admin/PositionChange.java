package io.stanchion.node.admin;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.proto.admin.MoveConsumerRequest;
import io.stanchion.proto.admin.MoveDurableRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.command.MoveDurableProto;
import io.stanchion.proto.command.MoveReply;
import io.stanchion.proto.stan.StartPosition;
import io.stanchion.proto.stream.MoveConsumerProto;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Converts a request to move a durable or a consumer into a log command, and the log's reply into a sentence. */
final class PositionChange {
    private PositionChange() {}

    static MoveDurableProto.Builder of(MoveDurableRequest request) throws AdminException {
        requireOne(
                "durable",
                request.getToSequence() != 0,
                request.getToTimeMillis() != 0,
                request.getToAgeMillis() != 0,
                request.getToStart(),
                request.getToEnd());
        if (request.getToSequence() != 0) {
            return at(StartPosition.SequenceStart).setSequence(request.getToSequence());
        } else if (request.getToStart() || request.getToEnd()) {
            return at(request.getToStart() ? StartPosition.First : StartPosition.NewOnly);
        }
        return at(StartPosition.TimeDeltaStart)
                .setTimeNanos(timeNanos(request.getToTimeMillis(), request.getToAgeMillis()));
    }

    static MoveConsumerProto.Builder of(MoveConsumerRequest request) throws AdminException {
        boolean hasTime = request.getToTimeMillis() != 0;
        boolean hasAge = request.getToAgeMillis() != 0;
        requireOne("consumer", request.getToSequence() != 0, hasTime, hasAge, request.getToStart(), request.getToEnd());
        MoveConsumerProto.Builder move = MoveConsumerProto.newBuilder().setName(request.getName());
        return hasTime || hasAge
                ? move.setTimeNanos(timeNanos(request.getToTimeMillis(), request.getToAgeMillis()))
                : move.setSequence(request.getToEnd() ? Long.MAX_VALUE : request.getToSequence());
    }

    private static void requireOne(String what, Boolean... positions) throws AdminException {
        if (Stream.of(positions).filter(isSet -> isSet).count() != 1) {
            throw new AdminException(
                    Refused.INVALID,
                    "specify one position for the " + what + ": at a sequence, at a time, at the start or at the end");
        }
    }

    /** The log accepts no time before 1970. */
    private static long timeNanos(long timeMillis, long ageMillis) {
        return TimeUnit.MILLISECONDS.toNanos(
                Math.max(0, timeMillis != 0 ? timeMillis : System.currentTimeMillis() - ageMillis));
    }

    private static MoveDurableProto.Builder at(StartPosition position) {
        return MoveDurableProto.newBuilder().setPosition(position.getNumber());
    }

    static String describe(DurableName durable, String channel, MoveReply moved) {
        long next = moved.getNextSequence();
        String change = "moved " + durable + " of channel " + channel + " from message " + moved.getFormerSequence()
                + " to message " + next;
        String consequence = moved.getMessages() == 0
                ? ", so it gets what is published from now on"
                : "; it gets " + count(moved.getMessages(), "stored message") + " from there on";
        return change + consequence + (next < moved.getFormerSequence() ? ambiguous(moved.getClientIdsList()) : "");
    }

    /** An ack does not say which delivery of a message it is for. */
    private static String ambiguous(List<String> clients) {
        return clients.isEmpty()
                ? ""
                : ". " + HumanFormat.list(clients) + (clients.size() == 1 ? " is" : " are")
                        + " subscribed: acknowledgements of earlier deliveries that are still to come count for the"
                        + " repeated messages, too";
    }
}
