package io.stanchion.node.sql;

/**
 * A row of the table Channels.
 *
 * @param id from 1
 * @param name without an account
 * @param lastSequence must not exceed the last row in Messages, unless there is none: the old server would hide all messages
 * @param messagesMax 0 is unlimited, as for the other limits
 */
public record ChannelRow(int id, String name, long lastSequence, long messagesMax, long bytesMax, long ageNanosMax) {}
