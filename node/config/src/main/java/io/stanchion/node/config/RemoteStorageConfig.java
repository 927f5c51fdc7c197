package io.stanchion.node.config;

import io.stanchion.node.config.type.Secret;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where objects are stored, and how to reach them. An empty text leaves the choice to the environment, as in other S3 clients.
 *
 * @param url {@code s3://bucket/prefix}, or the path of a directory
 * @param pathStyle whether the bucket is in the path of a request instead of its host name; null for "if there is an endpoint"
 * @param timeout for one call, with its retries
 */
public record RemoteStorageConfig(
        String url,
        String endpoint,
        String region,
        @Nullable Boolean pathStyle,
        String caFile,
        Secret accessKeyId,
        Secret secretAccessKey,
        Duration timeout) {
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private static final String S3 = "s3://";

    public boolean isS3() {
        return url.startsWith(S3);
    }

    public String bucket() {
        return url.substring(S3.length()).split("/", 2)[0];
    }

    /** Empty, or with a slash at its end. */
    public String prefix() {
        return (url.endsWith("/") ? url : url + "/").substring(S3.length() + bucket().length() + 1);
    }

    /** What is wrong with the URL. The text does not quote the value, which may have a password. */
    public Optional<String> urlProblem() {
        boolean isValid = isS3() ? url.matches("s3://[\\w.-]+(/[\\w=-][\\w.=-]*)*/?") : !url.matches("\\w{2,}:/.*");
        return isValid
                ? Optional.empty()
                : Optional.of(
                        "the location must be the path of a directory, or s3://bucket/prefix with only letters, digits and ._-= between the slashes");
    }

    /** As {@link #urlProblem}. */
    public Optional<String> endpointProblem() {
        return endpoint.isEmpty() || (endpoint.matches("https?://[^@?#]+") && hasHost(endpoint))
                ? Optional.empty()
                : Optional.of("the S3 endpoint must be a URL without a login, such as https://s3.example.com:9000");
    }

    private static boolean hasHost(String address) {
        try {
            return new URI(address).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
