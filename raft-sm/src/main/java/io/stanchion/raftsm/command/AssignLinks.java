package io.stanchion.raftsm.command;

import io.stanchion.proto.command.AssignLinksProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.raftsm.model.MachineState;

/**
 * Makes a node the serving node of the links with this name. Requests that the former serving node has received are refused from this entry on.
 *
 * @param replaces the epoch that the leader saw. A delayed proposal of a former leader must not undo a later assignment
 */
public record AssignLinks(String name, String nodeId, long incarnation, long replaces) implements Command {
    private static final int LENGTH_MAX = 512;

    public static AssignLinks from(AssignLinksProto proto) {
        return new AssignLinks(proto.getName(), proto.getNodeId(), proto.getIncarnation(), proto.getReplaces());
    }

    public static String check(AssignLinksProto proto) {
        return isName(proto.getName()) && isName(proto.getNodeId()) ? "" : "links or a node without a valid name";
    }

    private static boolean isName(String name) {
        return !name.isEmpty() && name.length() <= LENGTH_MAX;
    }

    public CommandProto toProto() {
        return CommandProto.newBuilder()
                .setAssignLinks(AssignLinksProto.newBuilder()
                        .setName(name)
                        .setNodeId(nodeId)
                        .setIncarnation(incarnation)
                        .setReplaces(replaces))
                .build();
    }

    @Override
    public CommandResult apply(EntryMetadata context, MachineState state) {
        if (!state.linkAssignments().mayReplace(name, replaces)) {
            return CommandResult.refused(Refusal.Code.LINK_REASSIGNED);
        }
        state.linkAssignments().assign(name, nodeId, incarnation, replaces);
        return CommandResult.NOTHING;
    }
}
