package io.stanchion.gateway.core.router;

import static io.stanchion.gateway.core.router.CopyOnWriteArrays.replacedAt;
import static io.stanchion.gateway.core.router.CopyOnWriteArrays.withAt;
import static io.stanchion.gateway.core.router.CopyOnWriteArrays.withoutAt;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The children of a trie node, by token. An immutable hash trie with 32 branches at each level: a node may have very many children, because
 * every client has its own {@code _INBOX.x}, and adding a child must not copy all others.
 */
final class TokenMap {
    static final TokenMap EMPTY = new TokenMap(0, new Object[0]);

    private static final int BITS = 5;
    /** Deeper than this the hash is used up: the slots are a plain list of equal hashes. */
    private static final int LAST_SHIFT = 30;

    private final int bitmap;
    /** Each slot is a {@link TrieNode} or, where several share the hash bits so far, a {@link TokenMap}. */
    private final Object[] slots;

    private TokenMap(int bitmap, Object[] slots) {
        this.bitmap = bitmap;
        this.slots = slots;
    }

    boolean isEmpty() {
        return slots.length == 0;
    }

    @Nullable
    TrieNode get(int hash, byte[] source, int from, int to) {
        TokenMap map = this;
        for (int shift = 0; shift <= LAST_SHIFT; shift += BITS) {
            int bit = bit(hash, shift);
            if ((map.bitmap & bit) == 0) {
                return null;
            }
            Object slot = map.slots[map.index(bit)];
            if (slot instanceof TrieNode node) {
                return node.hasToken(hash, source, from, to) ? node : null;
            }
            map = (TokenMap) slot;
        }
        int found = map.findInBucket(hash, source, from, to);
        return found < 0 ? null : (TrieNode) map.slots[found];
    }

    /** Adds a child, or replaces the one with the same token. */
    TokenMap with(TrieNode child) {
        return with(child, 0);
    }

    TokenMap without(TrieNode child) {
        return without(child, 0);
    }

    void forEach(Consumer<TrieNode> visitor) {
        for (Object slot : slots) {
            if (slot instanceof TokenMap map) {
                map.forEach(visitor);
            } else {
                visitor.accept((TrieNode) slot);
            }
        }
    }

    /** Applies the function to each child; children that become empty are removed. */
    TokenMap mapped(UnaryOperator<TrieNode> change) {
        return mappedInto(this, change);
    }

    private TokenMap mappedInto(TokenMap root, UnaryOperator<TrieNode> change) {
        TokenMap result = root;
        for (Object slot : slots) {
            result = slot instanceof TokenMap map
                    ? map.mappedInto(result, change)
                    : result.replaced((TrieNode) slot, change);
        }
        return result;
    }

    private TokenMap replaced(TrieNode child, UnaryOperator<TrieNode> change) {
        TrieNode changed = change.apply(child);
        if (changed == child) {
            return this;
        }
        return changed.isEmpty() ? without(child) : with(changed);
    }

    private TokenMap with(TrieNode child, int shift) {
        if (shift > LAST_SHIFT) {
            int found = findInBucket(child.hash(), child.token(), 0, child.token().length);
            return new TokenMap(0, found < 0 ? withAt(slots, slots.length, child) : replacedAt(slots, found, child));
        }
        int bit = bit(child.hash(), shift);
        int index = index(bit);
        if ((bitmap & bit) == 0) {
            return new TokenMap(bitmap | bit, withAt(slots, index, child));
        }
        if (slots[index] instanceof TokenMap map) {
            return new TokenMap(bitmap, replacedAt(slots, index, map.with(child, shift + BITS)));
        }
        TrieNode present = (TrieNode) slots[index];
        if (present.hasTokenOf(child)) {
            return new TokenMap(bitmap, replacedAt(slots, index, child));
        }
        TokenMap both = EMPTY.with(present, shift + BITS).with(child, shift + BITS);
        return new TokenMap(bitmap, replacedAt(slots, index, both));
    }

    private TokenMap without(TrieNode child, int shift) {
        if (shift > LAST_SHIFT) {
            int found = findInBucket(child.hash(), child.token(), 0, child.token().length);
            return found < 0 ? this : new TokenMap(0, withoutAt(slots, found));
        }
        int bit = bit(child.hash(), shift);
        int index = index(bit);
        if ((bitmap & bit) == 0) {
            return this;
        }
        if (slots[index] instanceof TokenMap map) {
            TokenMap rest = map.without(child, shift + BITS);
            Object slot = rest.slots.length == 1 && rest.slots[0] instanceof TrieNode last ? last : rest;
            return new TokenMap(bitmap, replacedAt(slots, index, slot));
        }
        return ((TrieNode) slots[index]).hasTokenOf(child)
                ? new TokenMap(bitmap & ~bit, withoutAt(slots, index))
                : this;
    }

    private int findInBucket(int hash, byte[] source, int from, int to) {
        for (int i = 0; i < slots.length; i++) {
            if (((TrieNode) slots[i]).hasToken(hash, source, from, to)) {
                return i;
            }
        }
        return -1;
    }

    private static int bit(int hash, int shift) {
        return 1 << ((hash >>> shift) & 31);
    }

    private int index(int bit) {
        return Integer.bitCount(bitmap & (bit - 1));
    }
}
