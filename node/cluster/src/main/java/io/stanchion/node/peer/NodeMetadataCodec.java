package io.stanchion.node.peer;

import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.proto.peer.Fact;
import io.stanchion.proto.peer.FactsFrame;
import io.stanchion.proto.peer.MeshFrame;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Converts the values of {@link NodeMetadata} to frames and back. */
final class NodeMetadataCodec {
    private NodeMetadataCodec() {}

    /** All values of this node. */
    static MeshFrame of(NodeMetadata facts) {
        FactsFrame.Builder frame = FactsFrame.newBuilder();
        facts.own()
                .forEach((topic, values) ->
                        frame.addFacts(Fact.newBuilder().setTopic(topic.name()).addAllValues(values)));
        return MeshFrame.newBuilder().setFacts(frame).build();
    }

    /** Skips the topics of later versions. */
    static Map<Topic, List<String>> valuesOf(FactsFrame frame) {
        Map<Topic, List<String>> values = new EnumMap<>(Topic.class);
        for (Fact fact : frame.getFactsList()) {
            for (Topic topic : Topic.values()) {
                if (topic.name().equals(fact.getTopic())) {
                    values.put(topic, fact.getValuesList());
                }
            }
        }
        return values;
    }
}
