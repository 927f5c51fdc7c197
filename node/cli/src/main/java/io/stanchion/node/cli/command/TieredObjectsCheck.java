package io.stanchion.node.cli.command;

import io.stanchion.node.admin.HumanFormat;
import io.stanchion.node.config.TieredStorageConfig;
import io.stanchion.node.remote.RemoteStorages;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.row.ObjectId;
import io.stanchion.raftsm.remote.RemoteStorage;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Tells the operator whether the objects of tiered storage that a backup refers to still exist. It compares names and sizes, not content. */
final class TieredObjectsCheck {
    private TieredObjectsCheck() {}

    /**
     * @param objects not empty
     * @param config null without a configuration file
     * @throws IOException if objects are missing, or cannot be listed
     */
    static void run(List<Tiers.RecordedObject> objects, @Nullable TieredStorageConfig config, PrintWriter out)
            throws IOException {
        long bytes = objects.stream().mapToLong(Tiers.RecordedObject::bytes).sum();
        out.println(ChannelTables.size(bytes) + " of these messages are not in the backup, but in "
                + HumanFormat.count(objects.size(), "object") + " of tiered storage");
        if (config == null || !config.isOn()) {
            out.println(
                    "The objects were not checked. This command and the nodes need a configuration (-c) with the block tiered_storage to find them.");
            return;
        }
        TreeMap<String, Long> missing = new TreeMap<>();
        objects.forEach(object -> missing.put(object.id().key(), object.bytes()));
        try (RemoteStorage storage = RemoteStorages.open(config.storage())) {
            for (long owner : objects.stream()
                    .map(object -> object.id().owner())
                    .distinct()
                    .toList()) {
                storage.list(ObjectId.prefixOf(owner), listed -> {
                    if (listed.size() >= missing.getOrDefault(listed.key(), 0L)) {
                        missing.remove(listed.key());
                    }
                });
            }
            if (!missing.isEmpty()) {
                throw new IOException(
                        storage + " lacks " + missing.size() + " of these objects, such as " + missing.firstKey()
                                + "; check tiered_storage.url, or use a backup that is younger than grace_period");
            }
            out.println("all these objects are in " + storage);
        }
    }
}
