package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Wildcards;
import io.stanchion.raftsm.model.row.IndexRowReader;
import io.stanchion.raftsm.model.row.IndexRowWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Counts messages by subject in bounded space. It is a trie of tokens. When it grows too large, the children of one node are merged into a wildcard.
 * So the subjects of 1 000 orders become {@code orders.*.created} and {@code orders.*.paid}, each with an exact count. Not thread-safe.
 *
 * <p>Invariant: a wildcard has no siblings. So each subject belongs to exactly one pattern, also when its message is removed after a merge.
 */
final class SubjectSummary {
    private static final int NODES_MAX = 128;

    /** A long token counts as several nodes, so that the stored trie has 3 KB at most. */
    private static final int BYTES_PER_NODE = 16;

    /** Further tokens become {@code >}. */
    private static final int TOKENS_MAX = 12;

    /** A longer token becomes {@code *}. */
    private static final int TOKEN_BYTES_MAX = 64;

    /** A token with a digit is probably an ID, of which many more will follow. It counts as this many words. */
    private static final int ID_WEIGHT = 8;

    private static final ByteString ONE_TOKEN = ByteString.copyFromUtf8("*");
    private static final ByteString REST = ByteString.copyFromUtf8(">");
    private static final ByteString SEPARATOR = ByteString.copyFromUtf8(".");
    private static final Node[] NO_CHILDREN = {};

    private final Node root;
    private int nodes;

    /** The last subject that was looked up, and its node. The messages of a run often have the same subject. */
    private @Nullable ByteString recentSubject;

    private Node recentNode;

    @FunctionalInterface
    interface Visitor {
        /** @param latest how many of the messages are the last ones of their subjects */
        void visit(ByteString pattern, boolean isLiteral, long messages, long latest);
    }

    SubjectSummary() {
        this(new Node(ByteString.EMPTY));
    }

    SubjectSummary(IndexRowReader value) {
        this(new Node(value));
    }

    private SubjectSummary(Node root) {
        this.root = root;
        recentNode = root;
        nodes = root.size();
    }

    void encode(IndexRowWriter value) {
        root.encode(value);
    }

    int nodes() {
        return nodes;
    }

    int heapBytes() {
        return nodes * (96 + BYTES_PER_NODE);
    }

    /** Adds to the counts of the pattern that has this subject. Both numbers may be negative. */
    @SuppressWarnings("ReferenceEquality") // only a shortcut
    void count(ByteString subject, int messages, int latest) {
        if (subject != recentSubject) {
            recentNode = nodeOf(subject);
            recentSubject = subject;
        }
        recentNode.messages += messages;
        recentNode.latest += latest;
        while (nodes > NODES_MAX) {
            collapse(widestOfMostVariedLevel());
        }
    }

    private Node nodeOf(ByteString subject) {
        Node node = root;
        for (int start = 0, depth = 0; start <= subject.size(); depth++) {
            if (depth == TOKENS_MAX) {
                return node.hasWildcard() ? node.children[0] : addChild(node, REST);
            }
            int end = Wildcards.tokenEnd(subject, start);
            Node child = node.hasWildcard() ? node.children[0] : node.child(subject, start, end);
            node = child != null ? child : addToken(node, subject.substring(start, end));
            start = end + 1;
        }
        return node;
    }

    private Node addToken(Node parent, ByteString token) {
        if (token.size() > TOKEN_BYTES_MAX || isWildcard(token)) {
            collapse(parent);
            return parent.children[0];
        }
        return addChild(parent, ByteString.copyFrom(token.toByteArray())); // a slice would keep the whole subject
    }

    private Node addChild(Node parent, ByteString token) {
        Node child = parent.add(new Node(token));
        nodes += child.size();
        return child;
    }

    private static boolean isWildcard(ByteString token) {
        return token.equals(ONE_TOKEN) || token.equals(REST);
    }

    private void collapse(Node parent) {
        parent.collapse();
        nodes = root.size();
        recentSubject = null;
    }

    /** In {@code events.TYPE.ID}, 20 types may have 5 IDs each so far. The widest node has the types, but the level of the IDs has more distinct tokens. */
    private Node widestOfMostVariedLevel() {
        Node widest = root;
        int highestVariety = 0;
        for (List<Node> level = List.of(root); !level.isEmpty(); level = childrenOf(level)) {
            List<Node> branching =
                    level.stream().filter(node -> node.children.length > 1).toList();
            int variety = varietyOf(childrenOf(branching));
            if (variety > highestVariety) {
                highestVariety = variety;
                widest = Collections.max(branching, Comparator.comparingInt(node -> node.children.length));
            }
        }
        return widest;
    }

    private static List<Node> childrenOf(List<Node> parents) {
        List<Node> children = new ArrayList<>();
        parents.forEach(parent -> Collections.addAll(children, parent.children));
        return children;
    }

    private static int varietyOf(List<Node> level) {
        Set<ByteString> distinct = new LinkedHashSet<>();
        int variety = 0;
        for (Node node : level) {
            if (distinct.add(node.token)) {
                variety += hasDigit(node.token) ? ID_WEIGHT : 1;
            }
        }
        return variety;
    }

    private static boolean hasDigit(ByteString token) {
        for (int at = 0; at < token.size(); at++) {
            if (token.byteAt(at) >= '0' && token.byteAt(at) <= '9') {
                return true;
            }
        }
        return false;
    }

    /** Passes on the patterns that have messages. No two of them overlap. */
    void forEach(Visitor visitor) {
        root.visitChildren(ByteString.EMPTY, true, visitor);
    }

    private static final class Node {
        private final ByteString token;
        private final int hash;
        private final boolean isWildcard;
        private Node[] children = NO_CHILDREN;

        // Of the subjects that end here
        private int messages;
        private int latest;

        private Node(ByteString token) {
            this.token = token;
            hash = hashOf(token, 0, token.size());
            isWildcard = isWildcard(token);
        }

        private Node(IndexRowReader value) {
            this(value.name());
            messages = value.smallNumber();
            latest = value.smallNumber();
            children = new Node[value.smallNumber()];
            for (int i = 0; i < children.length; i++) {
                children[i] = new Node(value);
            }
        }

        private void encode(IndexRowWriter value) {
            value.name(token).number(messages).number(latest).number(children.length);
            for (Node child : children) {
                child.encode(value);
            }
        }

        private static int hashOf(ByteString text, int start, int end) {
            int hash = 0;
            for (int at = start; at < end; at++) {
                hash = 31 * hash + text.byteAt(at);
            }
            return hash;
        }

        private int size() {
            int size = 1 + token.size() / BYTES_PER_NODE;
            for (Node child : children) {
                size += child.size();
            }
            return size;
        }

        private boolean hasWildcard() {
            return children.length == 1 && children[0].isWildcard;
        }

        private @Nullable Node child(ByteString text, int start, int end) {
            int wanted = hashOf(text, start, end);
            for (Node child : children) {
                if (child.hash == wanted && child.token.equals(text.substring(start, end))) {
                    return child;
                }
            }
            return null;
        }

        private Node add(Node child) {
            children = Arrays.copyOf(children, children.length + 1);
            children[children.length - 1] = child;
            return child;
        }

        /** Merges all children into one wildcard. */
        private void collapse() {
            Node wildcard = new Node(ONE_TOKEN);
            for (Node child : children) {
                wildcard.absorb(child);
            }
            children = new Node[] {wildcard};
        }

        private void absorb(Node other) {
            messages += other.messages;
            latest += other.latest;
            if (other.hasWildcard() && children.length > 0 && !hasWildcard()) {
                collapse();
            }
            for (Node theirs : other.children) {
                Node own = hasWildcard() ? children[0] : child(theirs.token, 0, theirs.token.size());
                if (own == null) {
                    add(theirs);
                } else {
                    own.absorb(theirs);
                }
            }
        }

        private void visitChildren(ByteString prefix, boolean isPrefixLiteral, Visitor visitor) {
            boolean isLiteral = isPrefixLiteral && !hasWildcard();
            for (Node child : children) {
                ByteString pattern = prefix.concat(child.token);
                if (child.messages > 0) {
                    visitor.visit(pattern, isLiteral, child.messages, child.latest);
                }
                if (child.children.length > 0) {
                    child.visitChildren(pattern.concat(SEPARATOR), isLiteral, visitor);
                }
            }
        }
    }
}
