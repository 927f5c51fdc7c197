package io.stanchion.node.remote;

import io.stanchion.gateway.security.tls.CertificateChainVerifier;
import io.stanchion.node.config.RemoteStorageConfig;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.retry.RetryMode;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Configures the AWS SDK so that it also works with other servers than those of Amazon. */
final class S3Clients {
    static final int CONNECTIONS_MAX = 32;

    /** The standard retry mode of the SDK makes this many. */
    private static final int ATTEMPTS = 3;

    private S3Clients() {}

    /** May block, to ask the instance metadata service for the region. */
    static S3Client create(RemoteStorageConfig config) throws IOException {
        String endpoint = endpoint(config);
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(http(config))
                .credentialsProvider(credentials(config))
                .forcePathStyle(Objects.requireNonNullElse(config.pathStyle(), !endpoint.isEmpty()))
                // Many servers refuse chunked uploads with trailing checksums, or store the framing as content.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(service -> service.chunkedEncodingEnabled(false))
                .overrideConfiguration(
                        calls -> calls.apiCallTimeout(config.timeout()).retryStrategy(RetryMode.STANDARD));
        if (!endpoint.isEmpty()) {
            builder.endpointOverride(URI.create(endpoint)).region(Region.US_EAST_1);
        }
        String region = orVariable(config.region(), "AWS_REGION", "AWS_DEFAULT_REGION");
        if (!region.isEmpty()) {
            builder.region(Region.of(region));
        }
        return builder.build();
    }

    /** Empty for Amazon S3. */
    static String endpoint(RemoteStorageConfig config) {
        return orVariable(config.endpoint(), "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
    }

    private static Apache5HttpClient.Builder http(RemoteStorageConfig config) throws IOException {
        Duration silenceMax = config.timeout().dividedBy(ATTEMPTS);
        Apache5HttpClient.Builder http = Apache5HttpClient.builder()
                .maxConnections(CONNECTIONS_MAX)
                .connectionTimeout(silenceMax)
                .socketTimeout(silenceMax);
        String caFile = orVariable(config.caFile(), "AWS_CA_BUNDLE");
        if (!caFile.isEmpty()) {
            TrustManager trust = CertificateChainVerifier.read("the CA file for S3", caFile);
            http.tlsTrustManagersProvider(() -> new TrustManager[] {trust});
        }
        return http;
    }

    private static AwsCredentialsProvider credentials(RemoteStorageConfig config) {
        return config.accessKeyId().isEmpty()
                ? DefaultCredentialsProvider.builder().build()
                : StaticCredentialsProvider.create(AwsBasicCredentials.create(
                        config.accessKeyId().value(), config.secretAccessKey().value()));
    }

    private static String orVariable(String configured, String... variables) {
        return Stream.concat(
                        Stream.of(configured),
                        Stream.of(variables).map(name -> System.getenv().getOrDefault(name, "")))
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse("");
    }
}
