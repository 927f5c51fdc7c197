package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.model.row.IndexStore.Order;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link Zone zones} and the totals of a stream in step with its messages, during one command. Owned by the apply thread. */
final class ZoneEditor {
    private final StreamContent content;

    /** The two zones that were used last. An update of a key alternates between the newest zone and that of the replaced message. */
    private @Nullable Zone recent;

    private @Nullable Zone previous;

    ZoneEditor(StreamContent content) {
        this.content = content;
    }

    /** Counts the messages that were just added to a run. The row of their subject must not have them yet. */
    void onAppended(RunManifest run, SubjectRow subject, int messages, long bytes) {
        if (content.hasMessages(subject)) {
            countLatest(subject.runs.last(), subject.subject, -1);
        }
        Zone zone = zoneOf(run.first());
        zone.count(subject.subject, messages, 1);
        zone.bytes += bytes;
        zone.last = run.last();
        content.messages += messages;
        content.bytes += bytes;
        content.subjects++;
    }

    /** The row of the subject must still have the message. */
    void onRemoved(RunManifest run, SubjectRow subject, long sequence) {
        int latest = sequence == subject.last ? 1 : 0;
        Zone zone = zoneOf(run.first());
        zone.count(subject.subject, -1, -latest);
        zone.bytes -= run.sizeAt(sequence);
        content.messages--;
        content.bytes -= run.sizeAt(sequence);
        content.subjects -= latest;
        if (zone.messages == 0) {
            delete(zone);
        }
    }

    /** A message of this run has become the last one of its subject (1), or is no longer the last one (-1). */
    void countLatest(long runFirst, ByteString subject, int change) {
        zoneOf(runFirst).count(subject, 0, change);
        content.subjects += change;
    }

    /** Drops the oldest zones that end at this sequence or before, as far as the work allows. Returns the end of the last one; 0 if there is none. */
    long dropThrough(long last, WorkBudget work) {
        long dropped = 0;
        Zone zone = content.messages == 0 ? null : content.zone(content.firstRun);
        while (zone != null && zone.last <= last && work.isLeft()) {
            work.spend(zone.readingCost());
            content.messages -= zone.messages;
            content.bytes -= zone.bytes;
            content.subjects -= zone.latest;
            delete(zone);
            dropped = zone.last;
            zone = content.index.first(
                    content.space,
                    Zone.key(content.space, zone.first).successor(),
                    Zone.endKey(content.space),
                    Order.ASCENDING,
                    Zone::new);
        }
        return dropped;
    }

    private void delete(Zone zone) {
        content.index.remove(zone);
        recent = null;
        previous = null;
    }

    private Zone zoneOf(long runFirst) {
        Zone zone = recent;
        if (zone == null || !zone.hasRun(runFirst)) {
            zone = previous != null && previous.hasRun(runFirst) ? previous : load(runFirst);
            previous = recent;
            recent = zone;
        }
        content.index.changed(zone);
        return zone;
    }

    private Zone load(long runFirst) {
        Zone zone = content.messages == 0
                ? null
                : content.index.get(content.space, Zone.key(content.space, runFirst), Zone::new);
        if (zone == null) {
            zone = new Zone(content.space, runFirst);
            content.index.add(zone);
        }
        return zone;
    }
}
