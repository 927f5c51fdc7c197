package io.stanchion.testkit.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.stanchion.testkit.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevisionTest {
    @TempDir
    Path checkout;

    private String commit = "";

    @BeforeEach
    void commitSomeFiles() throws Exception {
        try {
            git("init");
        } catch (IOException e) {
            abort("git is not installed");
        }
        Files.createDirectory(checkout.resolve("chaos-tests"));
        write("chaos-tests/FAULTS.md", "old results");
        write("source", "one");
        write(".gitignore", "ignored");
        git("add", ".");
        git("-c", "user.name=a", "-c", "user.email=a@example.com", "-c", "commit.gpgsign=false", "commit", "-m", "a");
        commit = git("rev-parse", "--short=12", "HEAD").strip();
    }

    @Test
    void shouldBeTheCommitIfOnlyIgnoredFilesAndTheReportDiffer() throws IOException {
        write("ignored", "anything");
        write("chaos-tests/FAULTS.md", "new results");

        assertThat(Revision.of(checkout)).isEqualTo(commit);
        assertThat(Revision.describe(commit)).isEqualTo("commit " + commit);
    }

    @Test
    void shouldHaveAnotherNameForEachUncommittedChange() throws IOException {
        List<String> revisions =
                List.of(commit, write("source", "two"), write("source", "three"), write("new", "a"), write("new", "b"));

        assertThat(revisions).doesNotHaveDuplicates().endsWith(Revision.of(checkout));
        assertThat(Revision.describe(revisions.get(1))).isEqualTo("uncommitted changes to " + commit);
    }

    /** Returns the revision afterwards, once there is a commit. */
    private String write(String file, String text) throws IOException {
        Files.writeString(checkout.resolve(file), text);
        return commit.isEmpty() ? "" : Revision.of(checkout);
    }

    private String git(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder("git").directory(checkout.toFile());
        command.command().addAll(List.of(arguments));
        // In a hook, these would point to the repository of the project.
        command.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        return ChildProcess.run(command);
    }
}
