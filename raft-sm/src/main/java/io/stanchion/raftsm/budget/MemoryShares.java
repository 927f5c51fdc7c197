package io.stanchion.raftsm.budget;

import io.stanchion.memory.FairShare;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.Refusal;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One part of the budget, and how much of it each user and account holds.
 *
 * <p>The shares are dynamic thresholds: an account may hold sixteen times as much as remains free, and a user six times
 * as much as remains for its account. So a single user can have about four fifths, and each further one leaves a
 * seventh of what it finds. Decisions depend only on the current charges, so they are the same after the state was
 * restored from its rows.
 */
final class MemoryShares {
    private static final FairShare USER_SHARE = new FairShare(6);
    private static final FairShare ACCOUNT_SHARE = new FairShare(16);

    private final Map<BudgetOwner, UserUsage> users = new TreeMap<>();
    private final Map<String, AccountUsage> accounts = new TreeMap<>();
    private long bytes;

    private static final class AccountUsage {
        long bytes;
        int users;
    }

    /** Exists while a {@link BudgetCharge} refers to it. So changing a charge needs no lookup. */
    final class UserUsage {
        final BudgetOwner owner;
        private final AccountUsage account;
        private long held;
        private int charges;

        private UserUsage(BudgetOwner owner) {
            this.owner = owner;
            this.account = accounts.computeIfAbsent(owner.account(), name -> new AccountUsage());
            account.users++;
        }

        void add(long more) {
            held += more;
            account.bytes += more;
            bytes += more;
        }

        long available(long maxBytes) {
            return USER_SHARE.availableBytes(held, availableToAccount(account.bytes, maxBytes));
        }

        long held() {
            return held;
        }

        void release() {
            if (--charges == 0) {
                users.remove(owner);
                if (--account.users == 0) {
                    accounts.remove(owner.account());
                }
            }
        }
    }

    UserUsage retain(BudgetOwner owner) {
        UserUsage usage = users.computeIfAbsent(owner, UserUsage::new);
        usage.charges++;
        return usage;
    }

    long bytes() {
        return bytes;
    }

    boolean hasOnlyAccounts(List<String> names) {
        return accounts.entrySet().stream()
                .allMatch(each -> each.getValue().bytes == 0 || names.contains(each.getKey()));
    }

    long bytesOf(BudgetOwner owner) {
        UserUsage usage = users.get(owner);
        return usage == null ? 0 : usage.held;
    }

    /** Returns why the owner cannot use {@code more} additional bytes, or null if it can. */
    @Nullable
    Refusal refusal(BudgetOwner owner, long more, long maxBytes) {
        AccountUsage account = accounts.get(owner.account());
        long ofAccount = account == null ? 0 : account.bytes;
        long forAccount = availableToAccount(ofAccount, maxBytes);
        if (more <= 0 || more <= USER_SHARE.availableBytes(bytesOf(owner), forAccount)) {
            return null;
        } else if (more > maxBytes - bytes) {
            return refusal("the cluster", bytes, maxBytes);
        }
        return more > forAccount
                ? refusal("this account", ofAccount, maxBytes)
                : refusal("this user", bytesOf(owner), maxBytes);
    }

    private static Refusal refusal(String who, long held, long maxBytes) {
        return Refusals.of(Refusal.Code.MEMORY_LIMIT, who, Long.toString(held), Long.toString(maxBytes));
    }

    private long availableToAccount(long held, long maxBytes) {
        return ACCOUNT_SHARE.availableBytes(held, maxBytes - bytes);
    }

    /** The owners that hold most, the largest first. */
    List<MemoryStatus.Holder> largest(int max) {
        if (max == 0) {
            return List.of();
        }
        return users.values().stream()
                .filter(usage -> usage.held > 0)
                .sorted(Comparator.comparingLong(usage -> -usage.held))
                .limit(max)
                .map(usage -> new MemoryStatus.Holder(usage.owner, usage.held))
                .toList();
    }
}
