package io.stanchion.node.cli.command;

import io.stanchion.node.cli.backup.BackupDirectory;
import io.stanchion.node.config.RemoteStorageConfig;
import io.stanchion.node.config.type.Secret;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that take a directory with backups, or {@code s3://bucket/prefix} in its place. */
final class BackupLocationOptions {
    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description =
                    "For backups at s3://bucket/prefix: the server, unless it is Amazon S3 or in AWS_ENDPOINT_URL.")
    private String endpoint = "";

    @Option(
            names = "--s3-region",
            paramLabel = "NAME",
            description = "The region of the bucket, unless it is in AWS_REGION.")
    private String region = "";

    @Option(
            names = "--s3-path-style",
            arity = "1",
            paramLabel = "BOOLEAN",
            description = "Whether the bucket is in the path instead of the host name. True with an endpoint.")
    private @Nullable Boolean pathStyle;

    @Option(
            names = "--s3-ca-file",
            paramLabel = "FILE",
            description = "The certificate authorities of the server, unless they are public or in AWS_CA_BUNDLE.")
    private String caFile = "";

    @Option(
            names = "--temp-dir",
            paramLabel = "DIRECTORY",
            description =
                    "For temporary copies. Opening a backup in a bucket, or exporting a running cluster, needs the space of a backup.")
    private Path tempDirectory = Path.of(System.getProperty("java.io.tmpdir"));

    Path tempDirectory() {
        return tempDirectory;
    }

    BackupDirectory openToWrite(String url) throws IOException {
        return BackupDirectory.openToWrite(resolve(url), tempDirectory);
    }

    BackupDirectory openToRead(String url) throws IOException {
        return BackupDirectory.openToRead(resolve(url), tempDirectory);
    }

    /** There are no options for credentials, because other users can read a command line. */
    RemoteStorageConfig resolve(String url) throws IOException {
        RemoteStorageConfig location = new RemoteStorageConfig(
                url,
                endpoint,
                region,
                pathStyle,
                caFile,
                Secret.NONE,
                Secret.NONE,
                RemoteStorageConfig.DEFAULT_TIMEOUT);
        Optional<String> problem = location.urlProblem().or(location::endpointProblem);
        if (problem.isPresent()) {
            throw new IOException(problem.get());
        }
        return location;
    }
}
