package io.stanchion.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnknownFieldSet;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FieldBoundsTest {
    private static final List<List<FieldDescriptor>> OF_COMMANDS = paths(CommandProto.getDescriptor(), List.of());
    private static final List<List<FieldDescriptor>> OF_REPLIES = paths(ReplyProto.getDescriptor(), List.of());

    /** The paths to all strings, bytes, lists and maps, at any depth. */
    private static List<List<FieldDescriptor>> paths(Descriptor type, List<FieldDescriptor> outer) {
        List<List<FieldDescriptor>> found = new ArrayList<>();
        for (FieldDescriptor field : type.getFields()) {
            List<FieldDescriptor> path =
                    Stream.concat(outer.stream(), Stream.of(field)).toList();
            if (field.isRepeated()
                    || field.getType() == FieldDescriptor.Type.STRING
                    || field.getType() == FieldDescriptor.Type.BYTES) {
                found.add(path);
            }
            if (field.getType() == FieldDescriptor.Type.MESSAGE && !outer.contains(field)) {
                found.addAll(paths(field.getMessageType(), path));
            }
        }
        return found;
    }

    private static FieldDescriptor lastOf(List<FieldDescriptor> path) {
        return path.get(path.size() - 1);
    }

    @Test
    void shouldHaveABoundForEachFieldOfCommandsAndReplies() {
        List<FieldDescriptor> fields = Stream.concat(OF_COMMANDS.stream(), OF_REPLIES.stream())
                .map(FieldBoundsTest::lastOf)
                .toList();

        assertThat(fields.stream()
                        .filter(field -> FieldBounds.bytesMaxOf(field) == Integer.MAX_VALUE)
                        .map(FieldBounds::nameOf))
                .as("fields that need an entry in FieldBounds")
                .isEmpty();
        assertThat(fields.stream().map(FieldBounds::nameOf)).containsAll(FieldBounds.LISTED.keySet());
    }

    @Test
    void shouldEnforceTheBoundOfEachStringWhereverItIsInACommand() {
        assertThat(OF_COMMANDS)
                .filteredOn(path -> lastOf(path).getType() == FieldDescriptor.Type.STRING)
                .hasSizeGreaterThan(100)
                .allSatisfy(path -> {
                    int bytesMax = FieldBounds.bytesMaxOf(lastOf(path));
                    String name = String.join(
                            ".", path.stream().map(FieldDescriptor::getName).toList());
                    assertThat(check(path, bytesMax)).isEmpty();
                    assertThat(check(path, bytesMax + 1))
                            .isEqualTo(name + " is too long, maximum allowed is " + bytesMax + " bytes");
                });
    }

    private static String check(List<FieldDescriptor> path, int bytes) {
        ByteString value = ByteString.copyFrom(new byte[bytes]);
        for (int i = path.size() - 1; i >= 0; i--) {
            value = UnknownFieldSet.newBuilder()
                    .mergeLengthDelimitedField(path.get(i).getNumber(), value)
                    .build()
                    .toByteString();
        }
        return FieldBounds.COMMAND.check(value);
    }

    private static String check(StreamConfig.Builder config) {
        CommandProto.Builder command = CommandProto.newBuilder();
        command.getStreamBuilder().setCreate(config);
        return FieldBounds.COMMAND.check(command.build().toByteString());
    }

    @Test
    void shouldCountTheEmptyElementsOfAList() {
        StreamConfig.Builder config = StreamConfig.newBuilder();
        config.getPlacementBuilder().addAllTags(Collections.nCopies(10_000, ""));

        assertThat(check(config)).startsWith("stream.create.placement.tags is too long");
    }

    @Test
    void shouldAcceptAStreamAtAllLimitsOfTheApi() {
        StreamConfig.Builder config = StreamConfig.newBuilder().setDescription("d".repeat(4_096));
        for (int i = 0; i < 1_024; i++) {
            config.addSubjects("s".repeat(64));
            config.addMetadataBuilder().setKey("k".repeat(28)).setValue("v".repeat(100));
            config.addSourcesBuilder()
                    .setName("n".repeat(255))
                    .addSubjectTransformsBuilder()
                    .setSrc("s".repeat(64))
                    .setDest("d".repeat(128));
        }

        assertThat(check(config)).isEmpty();
    }
}
