package io.stanchion.raftsm.model;

import io.stanchion.proto.stream.CopyPosition;
import io.stanchion.raftsm.budget.BudgetOwner;

/**
 * An origin that the leader reads through a consumer, and how far it is copied. Immutable.
 *
 * @param step without ranges; the leader adds the messages that it has received
 * @param messagesMax of that step
 * @param owner of the stream that copies
 */
public record RemoteOrigin(CopyStep step, CopyPosition position, int messagesMax, BudgetOwner owner) {}
