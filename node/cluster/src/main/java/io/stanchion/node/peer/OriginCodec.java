package io.stanchion.node.peer;

import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.proto.peer.OriginProto;

/** Encodes and decodes the origin of interest and messages in frames of the mesh. */
final class OriginCodec {
    private OriginCodec() {}

    static OriginProto toProto(IngressOrigin origin) {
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
                .setBorrower(origin.node())
                .build();
    }

    /** The origin as the receiving node sees it. */
    static IngressOrigin relayed(OriginProto origin) {
        HopKind kind = switch (origin.getKind()) {
            case LOCAL -> HopKind.LOCAL;
            case ROUTE -> HopKind.ROUTE;
            case LEAF, UNRECOGNIZED -> HopKind.LEAF; // the kind with the fewest rights
            case HUB -> HopKind.HUB;
            case SUPER_CLUSTER -> HopKind.SUPER_CLUSTER;
        };
        return new IngressOrigin(kind, origin.getLink(), origin.getSpokeCluster(), true);
    }
}
