package io.stanchion.raftsm.command;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.RaiseFeatureLevelProto;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.version.FeatureLevel;

/**
 * Records that all members support a feature level. A node without that support stops at this entry, before it reaches
 * a command that it cannot apply.
 *
 * @param version the first program version that supports the level
 */
public record RaiseFeatureLevel(int level, String version) implements Command {
    public static RaiseFeatureLevel from(RaiseFeatureLevelProto proto) {
        return new RaiseFeatureLevel(proto.getLevel(), proto.getVersion());
    }

    public static String check(RaiseFeatureLevelProto proto) {
        return proto.getLevel() < FeatureLevel.FIRST || proto.getVersion().isEmpty()
                ? "a feature level that does not exist"
                : "";
    }

    public CommandProto toProto() {
        return CommandProto.newBuilder()
                .setRaiseFeatureLevel(
                        RaiseFeatureLevelProto.newBuilder().setLevel(level).setVersion(version))
                .build();
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        state.raiseFeatureLevel(level, version);
        return CommandResult.NOTHING;
    }
}
