package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Term;
import io.stanchion.raftsm.budget.BudgetOwner;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SendLoopTest {
    private final LeaderFixture leader = new LeaderFixture();
    private final SendLoop loop =
            new SendLoop(Term.of(LeaderFixture.TERM), leader.context(1), leader.term::execute, () -> true);
    private final List<Long> pages = new ArrayList<>();

    /** Its members belong to one account, and always have another page, which takes a millisecond. */
    private final class BusySender implements SendLoop.Sender {
        private final String account;

        BusySender(String account) {
            this.account = account;
        }

        @Override
        public BudgetOwner ownerOf(long member) {
            return new BudgetOwner(account, "", 0);
        }

        @Override
        public void sendPage(long member) {
            pages.add(member);
            leader.idle(MILLI);
            loop.schedule(this, member);
        }
    }

    @AfterEach
    void close() {
        loop.close();
    }

    @Test
    void shouldGiveAnAccountOneShareWhicheverProtocolsItUses() {
        loop.schedule(new BusySender("A"), 1);
        loop.schedule(new BusySender("A"), 2);
        loop.schedule(new BusySender("B"), 3);

        for (int i = 0; i < 20; i++) {
            loop.runSlice();
        }

        assertThat(pages).hasSize(100).filteredOn(member -> member == 3).hasSizeBetween(49, 51);
    }

    @Test
    void shouldGiveAMemberNoTurnUntilItsPageIsLoaded() {
        BusySender sender = new BusySender("A");
        leader.disk.holds(1, 1);
        loop.load(sender, new PageLoader.Page("A", 1, 9, 1, 1));
        loop.schedule(sender, 1);

        loop.runSlice();
        assertThat(pages).isEmpty();

        leader.disk.release();
        leader.runUntil(loop::runSlice);
        assertThat(pages).containsOnly(1L);
    }
}
