package io.stanchion.node.resolver;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Where a {@link FetchingResolver} gets the JWTs of accounts. Calls block. Thread-safe. */
interface JwtSource {
    /** @throws IOException if the source is down */
    void probe() throws IOException;

    /**
     * @param key a valid public key
     * @return the unchecked JWT; null if the source has no such account
     */
    @Nullable
    String tryGet(String key) throws IOException;

    /** What an operator can do if the source is down, as a sentence without its period. */
    String remedy();
}
