package io.stanchion.gateway.link;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.limit.Limit;

/**
 * Creates the accounts in which other servers have interest. A server announces its interest only once, so this node must keep it in case
 * a reload or a JWT brings the account here. Accounts are never removed, so their memory is limited for the whole node, not for
 * each link. Thread-safe.
 */
public final class LearnedAccounts {

    /** An empty account with the subscriptions of the node's own services. */
    private static final int ACCOUNT_BYTES = 8 << 10;

    private static final int NAME_LENGTH_MAX = 256;

    private static final ClientMemoryQuota.Owner OWNER = new ClientMemoryQuota.Owner("", "accounts of links", 0);

    private final Accounts accounts;

    /** A quarter of the memory for links: less than the share of an owner, because this memory is never released. */
    private final long bytesMax;

    /** Guarded by itself. */
    private final MemoryCharge charge;

    LearnedAccounts(Accounts accounts, ClientMemoryQuota memory) {
        this.accounts = accounts;
        this.bytesMax = memory.maxBytes() / 4;
        this.charge = new MemoryCharge(memory, OWNER);
    }

    /** Returns whether the account exists now. */
    public boolean tryAdd(Subject name) {
        String text = name.toString();
        if (accounts.contains(text)) {
            return true;
        }
        if (name.length() > NAME_LENGTH_MAX) {
            accounts.limitCounters()
                    .record(
                            Limit.LINK_MEMORY,
                            "ignoring the interest of another server in an account with a name of {} bytes",
                            name.length());
            return false;
        }
        if (!tryCharge()) {
            accounts.limitCounters()
                    .record(
                            Limit.LINK_MEMORY,
                            "ignoring the interest of another server in the account {}: other servers have named too many accounts"
                                    + " that are not used here; give this node a larger heap",
                            text);
            return false;
        }
        accounts.named(text);
        return true;
    }

    private boolean tryCharge() {
        synchronized (charge) {
            long wanted = charge.bytes() + ACCOUNT_BYTES;
            return wanted <= bytesMax && charge.tryResize(wanted);
        }
    }
}
