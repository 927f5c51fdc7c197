package io.stanchion.node.monitor;

/**
 * The state of the SQL database that a leader writes.
 *
 * @param isUp whether it can be written
 * @param lagSeconds for how long it has been behind the leader; 0 if it is not
 */
public record SqlStatus(boolean isUp, double lagSeconds) {}
