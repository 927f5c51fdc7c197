package io.stanchion.node.delivery;

import io.stanchion.fair.FairExecutor;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.memory.LargeMessageMemory;
import io.stanchion.memory.MemoryPool;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.store.NotFetchedException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which member sends next, for both protocols. A turn sends about one page, so that a long backlog delays nobody else. Accounts and
 * their users get equal time. A member has no turn while it waits for the disk, and nobody has one unless the leader may deliver. Owned by the
 * thread {@code leader-term}.
 */
final class SendLoop {
    /** Small messages are sent together, as a page. Larger ones are sent one by one, which saves copies of them. */
    static final int SMALL_BYTES_MAX = 4 * 1024;

    private final Term term;
    private final BooleanSupplier mayDeliver;
    private final PageLoader loader;
    private final LargeDeliveries large;

    /** It may have turns of members that are gone. They do nothing. */
    private final TimeSlicedQueue<Runnable> turns;

    /** The members that wait for the disk or for object storage. Both protocols take their IDs from one counter. */
    private final Set<Long> loading = new HashSet<>();

    /** What a protocol supplies. */
    interface Sender {
        /** Who is charged for the time of a member; null if the member needs no turn any more. */
        @Nullable
        BudgetOwner ownerOf(long member);

        /** Encodes and publishes the next messages, without waiting. Schedules another turn if more can be sent. */
        void sendPage(long member);
    }

    /** Equal turns merge while they wait. */
    private record PageTurn(SendLoop loop, Sender sender, long member) implements Runnable {
        @Override
        public void run() {
            if (!loop.loading.contains(member)) {
                sender.sendPage(member);
            }
        }
    }

    SendLoop(Term term, LeaderContext context, Mailbox mailbox, BooleanSupplier mayDeliver) {
        this.term = term;
        this.mayDeliver = mayDeliver;
        turns = new TimeSlicedQueue<>(context.clocks(), mayDeliver, Runnable::run);
        loader = new PageLoader(context.reader(), mailbox);
        LargeMessageMemory memory = new LargeMessageMemory(context.memory(), MemoryPool.LARGE_FROM_DISK);
        large = new LargeDeliveries(context.reader(), memory, loader.threads(), mailbox::post);
    }

    /** The fencing token of all that is sent. */
    Term term() {
        return term;
    }

    /** A sender asks again after each read, because another node may have been elected meanwhile. */
    boolean mayDeliver() {
        return mayDeliver.getAsBoolean();
    }

    LargeDeliveries large() {
        return large;
    }

    /** The threads for reads from the disk. */
    FairExecutor loaders() {
        return loader.threads();
    }

    /** Asks for a call of {@link Sender#sendPage}. */
    void schedule(Sender sender, long member) {
        schedule(sender, member, new PageTurn(this, sender, member));
    }

    /** Asks for a turn that needs no stored message, such as for heartbeats. */
    void schedule(Sender sender, long member, Runnable turn) {
        BudgetOwner owner = sender.ownerOf(member);
        if (owner != null) {
            turns.add(owner.account(), owner, turn);
        }
    }

    /** Loads messages into memory on another thread. The member sends no page until then, and has a turn afterwards. */
    void load(Sender sender, PageLoader.Page page) {
        loading.add(page.member());
        loadAhead(sender, page);
    }

    /** Like {@link #load}, but the member keeps its turns. */
    void loadAhead(Sender sender, PageLoader.Page page) {
        loader.load(page, userOf(sender, page.member()), () -> resume(sender, page.member()));
    }

    /** Like {@link #load}, for a message that a read on this thread has found to be offloaded. */
    void fetch(Sender sender, String account, long member, NotFetchedException miss) {
        loading.add(member);
        loader.fetch(account, userOf(sender, member), miss, () -> resume(sender, member));
    }

    private static Object userOf(Sender sender, long member) {
        BudgetOwner owner = sender.ownerOf(member);
        return owner == null ? "" : owner;
    }

    private void resume(Sender sender, long member) {
        if (loading.remove(member)) {
            schedule(sender, member);
        }
    }

    void cancelLoad(long member) {
        loading.remove(member);
        loader.cancel(member);
    }

    /** Runs some turns. Returns whether there is more to send now. */
    boolean runSlice() {
        return turns.runSlice();
    }

    /** Whether no turn waits, and no large message is on its way. */
    boolean isIdle() {
        return turns.isEmpty() && large.isIdle() && mayDeliver();
    }

    void close() {
        loader.close();
    }
}
