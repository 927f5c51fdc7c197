package io.stanchion.gateway.core.router;

import io.stanchion.gateway.core.Subject;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The members of queue groups, by the name of the group. Immutable; null is the empty tree. A link may announce thousands of groups for
 * one pattern, and a change must not copy them all.
 *
 * <p>This is a digital search tree: at each level, the next bit of the name's hash selects the child. The hash has a random seed, so the
 * depth is logarithmic for any names.
 */
final class QueueGroupTree {
    private final Subject name;
    private final List<LinkInterest> members;
    private final @Nullable QueueGroupTree left;
    private final @Nullable QueueGroupTree right;

    private QueueGroupTree(
            Subject name, List<LinkInterest> members, @Nullable QueueGroupTree left, @Nullable QueueGroupTree right) {
        this.name = name;
        this.members = members;
        this.left = left;
        this.right = right;
    }

    /** Empty for an unknown group. */
    static List<LinkInterest> get(@Nullable QueueGroupTree tree, Subject name) {
        QueueGroupTree node = tree;
        for (int bits = name.hashCode(); node != null; bits >>>= 1) {
            if (node.name.equals(name)) {
                return node.members;
            }
            node = (bits & 1) == 0 ? node.left : node.right;
        }
        return List.of();
    }

    /** Sets the members of a group. A group without members is removed. */
    static @Nullable QueueGroupTree with(@Nullable QueueGroupTree tree, Subject name, List<LinkInterest> members) {
        return with(tree, name, members, name.hashCode());
    }

    private static @Nullable QueueGroupTree with(
            @Nullable QueueGroupTree node, Subject name, List<LinkInterest> members, int bits) {
        if (node == null) {
            return members.isEmpty() ? null : new QueueGroupTree(name, members, null, null);
        }
        if (node.name.equals(name)) {
            return members.isEmpty() ? node.withoutRoot() : new QueueGroupTree(name, members, node.left, node.right);
        }
        return (bits & 1) == 0
                ? node.over(with(node.left, name, members, bits >>> 1), node.right)
                : node.over(node.left, with(node.right, name, members, bits >>> 1));
    }

    /** A child may take the place of its parent, because that place is on the child's path. */
    private @Nullable QueueGroupTree withoutRoot() {
        if (left != null) {
            return left.over(left.withoutRoot(), right);
        }
        return right == null ? null : right.over(null, right.withoutRoot());
    }

    /** The group of this node with other children. */
    private QueueGroupTree over(@Nullable QueueGroupTree otherLeft, @Nullable QueueGroupTree otherRight) {
        return new QueueGroupTree(name, members, otherLeft, otherRight);
    }

    /** The count may stop above the limit. */
    static int countMembers(@Nullable QueueGroupTree tree, int limit) {
        if (tree == null || limit < 0) {
            return 0;
        }
        int count = tree.members.size();
        count += countMembers(tree.left, limit - count);
        return count + countMembers(tree.right, limit - count);
    }

    static void forEach(@Nullable QueueGroupTree tree, BiConsumer<Subject, List<LinkInterest>> visitor) {
        if (tree != null) {
            visitor.accept(tree.name, tree.members);
            forEach(tree.left, visitor);
            forEach(tree.right, visitor);
        }
    }
}
