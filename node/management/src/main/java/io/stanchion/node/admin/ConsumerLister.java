package io.stanchion.node.admin;

import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.ListQuery;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Asks the leader for the consumers of streams. Each account has its own pages in flight, so no account waits for the replies of another. Each
 * instance serves one listing, on the thread of its caller.
 */
final class ConsumerLister {
    private static final int PAGE_CONSUMERS_MAX = 256;

    /** For all accounts, but each has at least one. Pages that are requested together share one confirmation of the leadership. */
    private static final int PAGES_IN_FLIGHT_MAX = 32;

    private final LeaderRpcClient leader;
    private final Mode mode;
    private final long deadlineNanos;

    /** Has at most the pages in flight. */
    private final BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();

    private final List<StreamConsumerSnapshot> found = new ArrayList<>();
    private int unfinishedAccounts;
    private boolean hasFailed;
    private boolean hasLeftOut;

    enum Mode {
        /** The figures that a client would get. A consumer that counts its messages for seconds shows an upper bound. */
        EXACT(5),
        /** See {@code ListQuery.passive}. */
        PASSIVE(2);

        private final int secondsMax;

        Mode(int secondsMax) {
            this.secondsMax = secondsMax;
        }
    }

    /**
     * @param consumers by stream and name
     * @param isAnswered whether the leader has answered all requests in time
     * @param isComplete whether no consumer is missing, for any reason
     */
    record Listing(List<StreamConsumerSnapshot> consumers, boolean isAnswered, boolean isComplete) {}

    /** @param end the offset at which the share of the account is used up */
    private record Page(StoredStream stream, int offset, int end) {}

    private record Answer(AccountPages account, Page page, LeaderReply reply) {}

    private static final class AccountPages {
        private final Queue<Page> wanted = new ArrayDeque<>();
        private int consumers;
        private int inFlight;
    }

    ConsumerLister(LeaderRpcClient leader, Mode mode) {
        this.leader = leader;
        this.mode = mode;
        this.deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(mode.secondsMax);
    }

    /** @param max divided between the accounts by the consumer counts of these streams */
    Listing list(List<StoredStream> streams, int max) throws InterruptedException {
        Collection<AccountPages> accounts = plan(streams, max);
        unfinishedAccounts = accounts.size();
        accounts.forEach(this::requestNext);
        while (unfinishedAccounts > 0) {
            Answer answer = answers.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (answer == null) {
                break;
            }
            add(answer);
            answer.account.inFlight--;
            if (answer.account.inFlight == 0) {
                requestNext(answer.account);
            }
        }
        found.sort(StreamConsumerSnapshot.BY_NAME);
        boolean isAnswered = unfinishedAccounts == 0 && !hasFailed;
        return new Listing(found, isAnswered, isAnswered && !hasLeftOut);
    }

    private Collection<AccountPages> plan(List<StoredStream> streams, int max) {
        List<StoredStream> read = streams.stream()
                .filter(stream -> stream.state().getConsumerCount() > 0)
                .toList();
        Map<String, Integer> counts = new HashMap<>();
        read.forEach(stream -> counts.merge(stream.account(), stream.state().getConsumerCount(), Integer::sum));
        int cap = AccountShares.capOf(counts.values(), max);
        Map<String, AccountPages> accounts = new HashMap<>();
        for (StoredStream stream : read) {
            AccountPages account = accounts.computeIfAbsent(stream.account(), name -> new AccountPages());
            if (account.consumers < cap) {
                account.wanted.add(new Page(stream, 0, cap - account.consumers));
            }
            account.consumers += stream.state().getConsumerCount();
            hasLeftOut |= account.consumers > cap;
        }
        return accounts.values();
    }

    private void requestNext(AccountPages account) {
        if (account.wanted.isEmpty()) {
            unfinishedAccounts--;
        } else if (deadlineNanos - System.nanoTime() > 0) {
            account.inFlight = Math.min(account.wanted.size(), Math.max(1, PAGES_IN_FLIGHT_MAX / unfinishedAccounts));
            for (int i = 0; i < account.inFlight; i++) {
                Page page = account.wanted.remove();
                leader.call(
                        requestFor(page),
                        () -> deadlineNanos - System.nanoTime() > 0,
                        reply -> answers.add(new Answer(account, page, reply)));
            }
        }
    }

    private LeaderRequest requestFor(Page page) {
        ListQuery.Builder list = ListQuery.newBuilder()
                .setOffset(page.offset)
                .setLimit(Math.min(PAGE_CONSUMERS_MAX, page.end - page.offset))
                .setPassive(mode == Mode.PASSIVE);
        return LeaderRequest.newBuilder()
                .setAccount(page.stream.account())
                .setRead(Query.newBuilder()
                        .setStream(page.stream.name())
                        .setConsumers(list)
                        .setMayEstimate(true))
                .build();
    }

    /** The reply for a stream that was deleted meanwhile has no consumers. */
    private void add(Answer answer) {
        if (answer.reply.getFailure() != LeaderReply.Failure.NONE) {
            hasFailed = true;
            answer.account.wanted.clear();
            return;
        }
        Page page = answer.page;
        QueryReply reply = answer.reply.getRead();
        reply.getConsumersList().forEach(info -> found.add(new StreamConsumerSnapshot(page.stream, info)));
        hasLeftOut |= reply.getDeferred() > 0;
        int next = page.offset + reply.getConsumersCount() + reply.getDeferred();
        if (next > page.offset && next < Math.min(reply.getTotal(), page.end)) {
            answer.account.wanted.add(new Page(page.stream, next, page.end));
        }
    }
}
