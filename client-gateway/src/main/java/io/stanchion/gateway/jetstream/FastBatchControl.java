package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.JetStreamError;
import java.util.List;

/**
 * What the reply subject of a message in a fast batch says: {@code <inbox>.<id>.<flow>.<ok|fail>.<sequence>.<operation>.$FI}.
 *
 * @param flow the most messages that the client wants to send for one flow ack
 * @param allowsGaps whether the batch goes on after a lost or refused message
 */
record FastBatchControl(String id, long flow, boolean allowsGaps, long sequence, Operation operation) {
    private static final int FLOW_DEFAULT = 10;
    private static final List<Operation> OPERATIONS = List.of(Operation.values());

    /** In the order of their numbers. The messages of the last two are not stored. */
    enum Operation {
        START,
        APPEND,
        COMMIT,
        END,
        PING
    }

    /** @param reply ends with the suffix of fast batches */
    static FastBatchControl parse(Subject reply) throws ApiException {
        String text = reply.toString();
        String[] tokens = new String[5];
        int end = text.lastIndexOf('.');
        for (int i = tokens.length - 1; i >= 0; i--) {
            int dot = text.lastIndexOf('.', end - 1);
            ApiException.refuseIf(dot < 0, JetStreamError.FAST_PATTERN_INVALID);
            tokens[i] = text.substring(dot + 1, end);
            end = dot;
        }
        long flow = RequestFields.parseNumber(tokens[1]);
        boolean allowsGaps = tokens[2].equals("ok");
        long sequence = RequestFields.parseNumber(tokens[3]);
        long number = RequestFields.parseNumber(tokens[4]);
        ApiException.refuseIf(
                number < 0 || number >= OPERATIONS.size() || !(allowsGaps || tokens[2].equals("fail")),
                JetStreamError.FAST_PATTERN_INVALID);
        Operation operation = OPERATIONS.get((int) number);
        boolean isInRange = switch (operation) {
            case START -> sequence == 1;
            case APPEND, END -> sequence > 1;
            case COMMIT, PING -> sequence > 0;
        };
        ApiException.refuseIf(!isInRange || sequence == Long.MAX_VALUE, JetStreamError.FAST_PATTERN_INVALID);
        ApiException.refuseIf(
                JetStreamFieldRules.bytes(tokens[0]) > OpenBatches.ID_BYTES_MAX, JetStreamError.FAST_ID_INVALID);
        return new FastBatchControl(tokens[0], flow > 0 ? flow : FLOW_DEFAULT, allowsGaps, sequence, operation);
    }
}
