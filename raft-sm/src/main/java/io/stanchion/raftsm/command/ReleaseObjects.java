package io.stanchion.raftsm.command;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReleaseObjectsProto;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.row.ObjectId;
import java.util.List;

/** The leader has found objects without stored messages. See {@link Tiers#release}. */
public record ReleaseObjects(List<ObjectId> objects, long graceNanos) implements Command {
    public static final int OBJECTS_MAX = 32;

    static ReleaseObjects from(ReleaseObjectsProto proto) {
        return new ReleaseObjects(
                proto.getObjectsList().stream().map(ObjectId::from).toList(), proto.getGraceNanos());
    }

    static String check(ReleaseObjectsProto proto) {
        return proto.getObjectsCount() <= OBJECTS_MAX && proto.getGraceNanos() > 0
                ? ""
                : "a release of too many objects, or without a grace period";
    }

    public CommandProto toProto() {
        return CommandProto.newBuilder()
                .setReleaseObjects(ReleaseObjectsProto.newBuilder()
                        .addAllObjects(objects.stream().map(ObjectId::toProto).toList())
                        .setGraceNanos(graceNanos))
                .build();
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        Tiers tiers = new Tiers(state);
        objects.forEach(object -> tiers.release(object, graceNanos));
        return CommandResult.NOTHING;
    }
}
