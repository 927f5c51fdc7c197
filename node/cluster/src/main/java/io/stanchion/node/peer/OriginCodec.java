package io.stanchion.node.peer;

import io.stanchion.gateway.core.router.Hop;
import io.stanchion.gateway.core.router.Origin;
import io.stanchion.proto.peer.OriginProto;

/** Encodes and decodes the origin of interest and messages in frames of the mesh. */
final class OriginCodec {
    private OriginCodec() {}

    static OriginProto toProto(Origin origin) {
        OriginProto.Kind kind = switch (origin.kind()) {
            case LOCAL, MESH -> OriginProto.Kind.LOCAL;
            case ROUTE -> OriginProto.Kind.ROUTE;
            case LEAF -> OriginProto.Kind.LEAF;
            case HUB -> OriginProto.Kind.HUB;
            case SUPER_CLUSTER -> OriginProto.Kind.SUPER_CLUSTER;
        };
        return OriginProto.newBuilder()
                .setKind(kind)
                .setLink(origin.link())
                .setSpokeCluster(origin.spokeCluster())
                .build();
    }

    /** The origin as the receiving node sees it. */
    static Origin relayed(OriginProto origin) {
        Hop kind = switch (origin.getKind()) {
            case LOCAL -> Hop.LOCAL;
            case ROUTE -> Hop.ROUTE;
            case LEAF, UNRECOGNIZED -> Hop.LEAF; // the kind with the fewest rights
            case HUB -> Hop.HUB;
            case SUPER_CLUSTER -> Hop.SUPER_CLUSTER;
        };
        return new Origin(kind, origin.getLink(), origin.getSpokeCluster(), true);
    }
}
