package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import org.jspecify.annotations.Nullable;

/** Selects the interest that may be announced on a link. It must always give the same answer for the same arguments. */
@FunctionalInterface
public interface InterestFilter {
    /** Announced, if it is allowed, once for each inbox with {@link #hidesOtherLinks hidden} subscribers. The listener must add these up. */
    Subject STAND_IN = Subject.of("_INBOX.>");

    /** @param queueGroup null for plain subscriptions */
    boolean allows(Subject pattern, @Nullable Subject queueGroup);

    /** Whether an allowed plain subscription counts only if its subscriber is in this cluster, and not behind another link. */
    default boolean hidesOtherLinks(Subject pattern) {
        return false;
    }

    /** Whether subscriptions behind other leaf links do not count. */
    default boolean isIsolated() {
        return false;
    }
}
