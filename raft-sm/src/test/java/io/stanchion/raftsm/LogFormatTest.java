package io.stanchion.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.record.MachineRecord;
import io.stanchion.raftsm.model.version.DataFormat;
import io.stanchion.raftsm.model.version.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Nodes of the last release and of this version run in one cluster during an upgrade. So a field of the log or of a stored row never changes, and a
 * new one needs a new {@link FeatureLevel}. The file has the level and the fields of the last release. Until the first release, it describes this build: a change
 * of the fields raises the {@link DataFormat}, and writes the file again.
 */
class LogFormatTest {
    private static final Path RELEASED = Path.of("src/test/resources/released-log-format.txt");
    private static final String LEVEL = "level ";

    /** A line for each field that this version may write. */
    private static Set<String> present() {
        Set<String> fields = new TreeSet<>();
        Set<FileDescriptor> files = new HashSet<>();
        collect(MachineRecord.getDescriptor().getFile(), files);
        collect(Batch.getDescriptor().getFile(), files);
        files.forEach(file -> file.getMessageTypes().forEach(message -> collect(message, fields)));
        return fields;
    }

    private static void collect(FileDescriptor file, Set<FileDescriptor> files) {
        if (files.add(file)) {
            file.getDependencies().forEach(other -> collect(other, files));
        }
    }

    private static void collect(Descriptor message, Set<String> fields) {
        for (FieldDescriptor field : message.getFields()) {
            fields.add(message.getFullName() + " " + field.getNumber() + " " + field.getName() + " " + field.getType()
                    + (field.isRepeated() ? " repeated" : ""));
        }
        message.getNestedTypes().forEach(nested -> collect(nested, fields));
    }

    @Test
    void shouldGetANewLevelWithEachNewField() throws IOException {
        if (Boolean.getBoolean("stanchion.format.write")) {
            Files.writeString(RELEASED, LEVEL + FeatureLevel.known() + "\n" + String.join("\n", present()) + "\n");
        }
        List<String> lines = Files.readAllLines(RELEASED);
        int releasedLevel = Integer.parseInt(lines.get(0).substring(LEVEL.length()));
        Set<String> released = new TreeSet<>(lines.subList(1, lines.size()));
        Set<String> added = present();
        added.removeAll(released);

        assertThat(present()).as("fields of the last release stay as they are").containsAll(released);
        if (FeatureLevel.known() == releasedLevel) {
            assertThat(added)
                    .as("older nodes ignore these fields; see \"Changing the log or apply\" in CONTRIBUTING.md")
                    .isEmpty();
        }
    }
}
