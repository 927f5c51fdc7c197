package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import io.stanchion.proto.TokenHash;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * All subscriptions that this node knows, by pattern. Immutable: a change copies the trie nodes on its path and shares the others. So
 * publishers on any thread read a consistent state without a lock.
 */
final class InterestTrie {
    static final InterestTrie EMPTY = new InterestTrie(TrieNode.ROOT, 0);

    private static final byte[] STAR = {'*'};
    private static final byte[] FULL_WILDCARD = {'>'};

    /** The limits of a cheap match, which takes about 0.1 ms with its deliveries. A step visits a node, or hashes {@link #STEP_BYTES} of a token. */
    static final int CHEAP_RECEIVERS_MAX = 512;

    private static final int CHEAP_STEPS_MAX = 2048;
    private static final int STEP_BYTES = 16;

    private final TrieNode root;
    /** Different for each state of a router. A match that was found under another generation is stale. */
    private final long generation;

    private InterestTrie(TrieNode root, long generation) {
        this.root = root;
        this.generation = generation;
    }

    long generation() {
        return generation;
    }

    boolean isEmpty() {
        return root.isEmpty();
    }

    /** Whether each pattern begins with one of these tokens. */
    boolean hasOnly(List<Subject> firstTokens) {
        TokenMap others = root.children();
        for (Subject token : firstTokens) {
            byte[] bytes = token.array();
            TrieNode child = others.get(TokenHash.of(bytes, 0, bytes.length), bytes, 0, bytes.length);
            others = child == null ? others : others.without(child);
        }
        return root.withChildren(others).isEmpty();
    }

    /** Updates the subscriptions with exactly this pattern. */
    InterestTrie with(Subject pattern, UnaryOperator<SubscriberSet> change) {
        return newState(with(root, pattern, 0, change));
    }

    InterestTrie withoutPeer(Peer peer) {
        return newState(mapped(root, interests -> interests.withoutPeer(peer)));
    }

    /** The subscriptions that match this subject. Wildcards in the subject are literals; an empty token matches nothing. */
    SubscriberSet match(Subject subject) {
        return collect(subject, Integer.MAX_VALUE).build();
    }

    /** Like {@link #match}, but null if the search or the delivery is not cheap. */
    @Nullable
    SubscriberSet tryMatch(Subject subject) {
        InterestsBuilder found = collect(subject, CHEAP_STEPS_MAX);
        return found.isComplete() && !found.hasMoreReceiversThan(CHEAP_RECEIVERS_MAX) ? found.build() : null;
    }

    /** Like {@link #match}, but with one element for each pattern; null if the search is not cheap. */
    @Nullable
    List<SubscriberSet> tryMatchByPattern(Subject subject) {
        InterestsBuilder found = collect(subject, CHEAP_STEPS_MAX);
        return found.isComplete() ? found.parts() : null;
    }

    /** Subscriptions to exactly this subject; subscriptions with wildcards are left out. */
    SubscriberSet exactly(Subject subject) {
        byte[] bytes = subject.array();
        @Nullable TrieNode node = root;
        for (int from = 0; node != null && from <= bytes.length; ) {
            int to = subject.tokenEnd(from);
            node = node.children().get(TokenHash.of(bytes, from, to), bytes, from, to);
            from = to + 1;
        }
        return node == null ? SubscriberSet.NONE : node.exact();
    }

    /** What {@link #with} would change: the subscriptions that have exactly this pattern. */
    SubscriberSet at(Subject pattern) {
        byte[] bytes = pattern.array();
        @Nullable TrieNode node = root;
        for (int from = 0; node != null && from <= bytes.length; ) {
            int to = pattern.tokenEnd(from);
            if (pattern.isToken('>', from, to)) {
                return node.fullWildcard();
            }
            node = pattern.isToken('*', from, to)
                    ? node.star()
                    : node.children().get(TokenHash.of(bytes, from, to), bytes, from, to);
            from = to + 1;
        }
        return node == null ? SubscriberSet.NONE : node.exact();
    }

    /** Calls the visitor for each pattern that has subscriptions. */
    void forEach(BiConsumer<Subject, SubscriberSet> visitor) {
        visit(root, new byte[0], visitor);
    }

    private static void visit(TrieNode node, byte[] pattern, BiConsumer<Subject, SubscriberSet> visitor) {
        if (!node.exact().isEmpty()) {
            visitor.accept(Subject.ofBytes(pattern), node.exact());
        }
        if (!node.fullWildcard().isEmpty()) {
            visitor.accept(Subject.ofBytes(extended(pattern, FULL_WILDCARD)), node.fullWildcard());
        }
        TrieNode star = node.star();
        if (star != null) {
            visit(star, extended(pattern, STAR), visitor);
        }
        node.children().forEach(child -> visit(child, extended(pattern, child.token()), visitor));
    }

    private static byte[] extended(byte[] pattern, byte[] token) {
        if (pattern.length == 0) {
            return token;
        }
        byte[] longer = Arrays.copyOf(pattern, pattern.length + 1 + token.length);
        longer[pattern.length] = '.';
        System.arraycopy(token, 0, longer, pattern.length + 1, token.length);
        return longer;
    }

    private InterestTrie newState(TrieNode changed) {
        return changed == root ? this : new InterestTrie(changed, generation + 1);
    }

    private InterestsBuilder collect(Subject subject, int stepsMax) {
        InterestsBuilder found = new InterestsBuilder(stepsMax);
        if (!subject.hasEmptyToken()) {
            collect(root, subject, 0, found);
        }
        return found;
    }

    private static void collect(TrieNode node, Subject subject, int from, InterestsBuilder found) {
        if (from > subject.length()) {
            found.add(node.exact());
            return;
        }
        found.add(node.fullWildcard());
        int to = subject.tokenEnd(from);
        if (!found.tryStep(1 + (to - from) / STEP_BYTES)) {
            return;
        }
        TrieNode star = node.star();
        if (star != null) {
            collect(star, subject, to + 1, found);
        }
        byte[] bytes = subject.array();
        TrieNode child = node.children().get(TokenHash.of(bytes, from, to), bytes, from, to);
        if (child != null) {
            collect(child, subject, to + 1, found);
        }
    }

    private static TrieNode with(TrieNode node, Subject pattern, int from, UnaryOperator<SubscriberSet> change) {
        if (from > pattern.length()) {
            return node.withExact(change.apply(node.exact()));
        }
        int to = pattern.tokenEnd(from);
        if (pattern.isToken('>', from, to)) {
            return node.withFullWildcard(change.apply(node.fullWildcard()));
        }
        if (pattern.isToken('*', from, to)) {
            TrieNode star = node.star();
            return node.withStar(with(star == null ? TrieNode.ROOT : star, pattern, to + 1, change));
        }
        return node.withChildren(withChild(node.children(), pattern, from, to, change));
    }

    private static TokenMap withChild(
            TokenMap children, Subject pattern, int from, int to, UnaryOperator<SubscriberSet> change) {
        byte[] bytes = pattern.array();
        TrieNode present = children.get(TokenHash.of(bytes, from, to), bytes, from, to);
        TrieNode child = present == null ? TrieNode.newNode(Arrays.copyOfRange(bytes, from, to)) : present;
        TrieNode changed = with(child, pattern, to + 1, change);
        if (changed.isEmpty()) {
            return present == null ? children : children.without(child);
        }
        return changed == present ? children : children.with(changed);
    }

    private static TrieNode mapped(TrieNode node, UnaryOperator<SubscriberSet> change) {
        @Nullable TrieNode star = node.star();
        return node.withExact(change.apply(node.exact()))
                .withFullWildcard(change.apply(node.fullWildcard()))
                .withStar(star == null ? null : mapped(star, change))
                .withChildren(node.children().mapped(child -> mapped(child, change)));
    }
}
