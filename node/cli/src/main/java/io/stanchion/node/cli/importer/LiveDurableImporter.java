package io.stanchion.node.cli.importer;

import io.stanchion.node.admin.HumanFormat;
import io.stanchion.node.oldstore.ImportBatcher;
import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.DeleteDurableProto;
import io.stanchion.proto.command.ImportReply;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.raftsm.model.ConsumerName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Keeps the durables of one channel at the positions that they have at a running server, or before them. */
final class LiveDurableImporter {
    private final QualifiedName channel;
    private final ImportBatcher importBatcher;
    private final Consumer<String> problems;
    private Map<ConsumerName, AckFloor> floors = new TreeMap<>();

    /** What the log has confirmed. */
    private final Map<ConsumerName, StoredDurable> stored = new TreeMap<>();

    private final Set<ConsumerName> usedHere = new TreeSet<>();

    /** @param problems receives a sentence if a durable cannot be stored */
    LiveDurableImporter(QualifiedName channel, ImportBatcher importBatcher, Consumer<String> problems) {
        this.channel = channel;
        this.importBatcher = importBatcher;
        this.problems = problems;
    }

    void onListed(List<SourceDurable> durables) {
        Map<ConsumerName, AckFloor> next = new TreeMap<>();
        for (SourceDurable durable : durables) {
            AckFloor known = floors.get(durable.name());
            next.put(durable.name(), known == null ? AckFloor.of(durable) : known.after(durable));
        }
        floors = next;
    }

    /** Stores the positions that have changed, and deletes the durables that the old server has deleted. */
    void copy(long first, long last) throws IOException, InterruptedException {
        for (ConsumerName name : List.copyOf(stored.keySet())) {
            if (!floors.containsKey(name)) {
                stored.remove(name);
                importBatcher.add(removal(name), 1, reply -> {}); // refused if it is gone already, or in use here
            }
        }
        for (AckFloor floor : floors.values()) {
            ConsumerName name = floor.durable().name();
            StoredDurable position = floor.position(first, last);
            if (name.clientId().isEmpty() && name.queueGroup().isEmpty()) {
                problems.accept("the old server does not show the client of durable " + name.durableName()
                        + "; upgrade that server, or import its directory");
            } else if (!position.equals(stored.get(name)) && !usedHere.contains(name)) {
                importBatcher.add(position.toCommand(channel), 1, reply -> onStored(name, position, reply));
            }
        }
    }

    /** The next {@link #copy} stores every durable again, in case the cluster has deleted one. */
    void invalidate() {
        stored.keySet().removeAll(floors.keySet());
        usedHere.clear();
    }

    private void onStored(ConsumerName name, StoredDurable position, ReplyProto reply) {
        if (reply.hasRefusal()) {
            problems.accept(position.name() + " was refused: " + StanErrors.of(reply.getRefusal())
                    + "; raise this limit of the cluster");
        } else if (reply.getRestore().getOutcome() == ImportReply.Outcome.IN_USE) {
            stored.remove(name);
            usedHere.add(name);
        } else {
            stored.put(name, position);
        }
    }

    private CommandProto removal(ConsumerName name) {
        String client =
                name.clientId().isEmpty() ? "" : new QualifiedName(channel.account(), name.clientId()).toString();
        return CommandProto.newBuilder()
                .setDeleteDurable(DeleteDurableProto.newBuilder()
                        .setChannel(channel.toString())
                        .setClientId(client)
                        .setDurableName(name.durableName())
                        .setQueueGroup(name.queueGroup()))
                .build();
    }

    int count() {
        return stored.size() + usedHere.size();
    }

    /** A sentence for each durable whose position is not exact. */
    List<String> notes(long first) {
        List<String> notes = new ArrayList<>();
        floors.forEach((name, floor) -> {
            if (usedHere.contains(name)) {
                notes.add(SourceDurable.describe(name) + " has been used here already, and was left as it is");
            } else if (floor.repeated(first) > 0) {
                notes.add(repetition(floor, first));
            }
        });
        return notes;
    }

    static String repetition(AckFloor floor, long first) {
        return String.format(
                Locale.ROOT,
                "%s has %s, so it gets messages %d to %d again%s",
                SourceDurable.describe(floor.durable().name()),
                HumanFormat.count(floor.durable().pending(), "unacknowledged message", "unacknowledged messages"),
                floor.resumesAt(first),
                floor.durable().lastSent(),
                floor.isFlagged(first) ? "" : ", without the redelivered flag");
    }
}
