package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.Subject;

/**
 * The reply subject that a client has named in its own account, before service imports have replaced that subject.
 *
 * @param isConfirmed whether this cluster sees the subscriptions of that client
 */
public record RequesterInbox(String account, Subject subject, boolean isConfirmed) {}
