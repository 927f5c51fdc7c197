package io.stanchion.gateway.core.router;

import io.stanchion.proto.TokenHash;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One token of the {@link InterestTrie}, with everything below it. Immutable. */
final class TrieNode {
    static final TrieNode ROOT = newNode(new byte[0]);

    private final byte[] token;
    private final int hash;
    private final TokenMap children;
    /** Below the wildcard {@code *}. */
    private final @Nullable TrieNode star;
    /** Patterns that end with this token. */
    private final SubscriberSet exact;
    /** Patterns that end with {@code >} after this token. */
    private final SubscriberSet fullWildcard;

    private TrieNode(
            byte[] token,
            int hash,
            TokenMap children,
            @Nullable TrieNode star,
            SubscriberSet here,
            SubscriberSet rest) {
        this.token = token;
        this.hash = hash;
        this.children = children;
        this.star = star;
        this.exact = here;
        this.fullWildcard = rest;
    }

    static TrieNode newNode(byte[] token) {
        return new TrieNode(
                token,
                TokenHash.of(token, 0, token.length),
                TokenMap.EMPTY,
                null,
                SubscriberSet.NONE,
                SubscriberSet.NONE);
    }

    byte[] token() {
        return token;
    }

    int hash() {
        return hash;
    }

    TokenMap children() {
        return children;
    }

    @Nullable
    TrieNode star() {
        return star;
    }

    SubscriberSet exact() {
        return exact;
    }

    SubscriberSet fullWildcard() {
        return fullWildcard;
    }

    boolean isEmpty() {
        return exact.isEmpty() && fullWildcard.isEmpty() && star == null && children.isEmpty();
    }

    boolean hasToken(int otherHash, byte[] source, int from, int to) {
        return hash == otherHash && Arrays.equals(token, 0, token.length, source, from, to);
    }

    boolean hasTokenOf(TrieNode other) {
        return hash == other.hash && Arrays.equals(token, other.token);
    }

    TrieNode withExact(SubscriberSet changed) {
        return changed == exact ? this : new TrieNode(token, hash, children, star, changed, fullWildcard);
    }

    TrieNode withFullWildcard(SubscriberSet changed) {
        return changed == fullWildcard ? this : new TrieNode(token, hash, children, star, exact, changed);
    }

    TrieNode withStar(@Nullable TrieNode changed) {
        TrieNode kept = changed == null || changed.isEmpty() ? null : changed;
        return kept == star ? this : new TrieNode(token, hash, children, kept, exact, fullWildcard);
    }

    TrieNode withChildren(TokenMap changed) {
        return changed == children ? this : new TrieNode(token, hash, changed, star, exact, fullWildcard);
    }
}
