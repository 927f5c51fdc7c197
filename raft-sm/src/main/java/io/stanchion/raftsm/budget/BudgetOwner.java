package io.stanchion.raftsm.budget;

import io.stanchion.proto.QualifiedName;

/**
 * Who is charged for memory: a user of an account. Without a user name, each network counts as a user.
 *
 * @param account empty for the home account
 * @param source a number for the network of a client without a user name; otherwise 0
 */
public record BudgetOwner(String account, String user, long source) implements Comparable<BudgetOwner> {
    /** @param fullName of a client or a channel; it contains the account */
    public static BudgetOwner of(String fullName, String user, long source) {
        return new BudgetOwner(QualifiedName.of(fullName).account(), user, user.isEmpty() ? source : 0);
    }

    /** The owner of objects that an administrator, an import or a dead-letter rule has created. */
    public static BudgetOwner adminOf(String fullName) {
        return of(fullName, "", 0);
    }

    @Override
    public int compareTo(BudgetOwner other) {
        int order = account.compareTo(other.account);
        if (order == 0) {
            order = user.compareTo(other.user);
        }
        return order != 0 ? order : Long.compare(source, other.source);
    }
}
