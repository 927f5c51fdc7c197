package io.stanchion.raftsm.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.delivery.jetstream.ScanRequest;
import io.stanchion.raftsm.delivery.jetstream.ScanResult;
import io.stanchion.raftsm.delivery.state.PendingMessages.Range;
import io.stanchion.raftsm.model.ConsumerScan;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StreamContent;
import io.stanchion.raftsm.model.WorkBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** A machine on a real store, which applies entries as a node does. */
final class StoredReplica implements AutoCloseable {
    private final Path directory;
    private final StoreSettings settings;
    private final Encryption encryption;
    private final List<Throwable> faults = new CopyOnWriteArrayList<>();
    private Store store;

    StoredReplica(Path directory, StoreSettings settings, Encryption encryption) throws IOException {
        this.directory = directory;
        this.settings = settings;
        this.encryption = encryption;
        store = Store.open(directory, settings, encryption, faults::add);
    }

    /** Ascending. */
    static long[] lastPerSubject(StreamContent content, SubjectFilter filter) {
        return consume(content, filter, 1, ScanRequest.Selection.LAST_PER_SUBJECT, content.last());
    }

    /** What the scans of a consumer find. The count of each scan must be right. */
    static long[] consume(
            StreamContent content,
            SubjectFilter filter,
            long from,
            ScanRequest.Selection selection,
            long selectionEnd) {
        List<Long> found = new ArrayList<>();
        List<Long> totals = new ArrayList<>();
        for (long next = from; next <= content.last(); ) {
            ScanRequest request = new ScanRequest(0, filter, next, selection, selectionEnd, true, 512, List.of());
            ScanResult result = ConsumerScan.run(request, content, WorkBudget.unlimited());
            totals.add(found.size() + result.count());
            for (Range range : result.matches().ranges()) {
                LongStream.rangeClosed(range.first(), range.last())
                        .filter(sequence -> range.span().ceiling(sequence) == sequence)
                        .forEach(found::add);
            }
            next = result.scannedUntil() + 1;
        }
        assertThat(totals).as("counts of %s from %d", filter, from).allMatch(total -> total == found.size());
        return found.stream().mapToLong(Long::longValue).toArray();
    }

    Store store() {
        return store;
    }

    MachineState state() {
        return store.machine();
    }

    StreamReader reader() {
        return store.streams();
    }

    long id() {
        return Objects.requireNonNull(reader().find(StreamCommands.ACCOUNT, StreamCommands.NAME))
                .id();
    }

    /** Applies a command as the next entry. */
    ReplyProto apply(CommandProto command) {
        long index = Math.max(0, store.position().index()) + 1;
        return StreamCommands.replyOf(apply(StreamCommands.entry(index, index, command)));
    }

    BatchApplier.Result apply(Batch entry) {
        return apply(1, entry);
    }

    BatchApplier.Result apply(long term, Batch entry) {
        BatchApplier.Result result;
        store.changing().lock();
        try {
            result = BatchApplier.apply(term, entry.getNumber(), entry, state());
            store.takeRuns(state(), entry.getSerializedSize());
        } finally {
            store.changing().unlock();
        }
        store.applied(state(), new LogPosition(term, entry.getNumber()), entry.getSerializedSize());
        return result;
    }

    void flush() throws IOException {
        store.flush(state());
    }

    /** Loses what the writer has not got, and replays it from the log. */
    void crashAndRestart(List<Batch> log) throws IOException {
        crashAndRestart(log, entry -> 1);
    }

    void crashAndRestart(List<Batch> log, ToLongFunction<Batch> terms) throws IOException {
        store.close();
        store = Store.open(directory, settings, encryption, faults::add);
        log.subList((int) Math.max(0, store.position().index()), log.size())
                .forEach(entry -> apply(terms.applyAsLong(entry), entry));
    }

    @Override
    public void close() throws IOException {
        store.close(state());
        assertThat(faults).isEmpty();
    }
}
