package io.stanchion.node.remote;

import io.stanchion.gateway.security.tls.NativeCryptography;
import io.stanchion.node.config.RemoteStorageConfig;
import io.stanchion.raftsm.model.row.IndexStore.Entry;
import io.stanchion.raftsm.remote.RemoteStorage;
import io.stanchion.thread.Threads;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * Objects in an S3 bucket.
 *
 * <p>Each call runs on a thread {@code s3}, and its caller waits until the timeout at most. The timeout of the SDK alone would not do: it ends
 * neither a DNS lookup nor the search for credentials, and it interrupts the calling thread.
 */
public final class S3RemoteStorage implements RemoteStorage {
    /** The upload of a file gets the timeout once more for this many bytes. */
    private static final long BYTES_PER_TIMEOUT = 8 << 20;

    private static final String CONTENT_TYPE = "application/octet-stream";

    private final RemoteStorageConfig config;
    private final String bucket;
    private final String root;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            S3Clients.CONNECTIONS_MAX,
            S3Clients.CONNECTIONS_MAX,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(), // at most one task for each waiting caller
            Threads.daemons("s3"));

    /** Created by the first call. */
    private final AtomicReference<@Nullable S3Client> client = new AtomicReference<>();

    private interface Call<T> {
        T on(S3Client s3) throws IOException;
    }

    private interface RangeReader<T> {
        T read(DataInputStream range) throws IOException;
    }

    public S3RemoteStorage(RemoteStorageConfig config) {
        this.config = config;
        this.bucket = config.bucket();
        this.root = config.prefix();
        threads.allowCoreThreadTimeOut(true);
        NativeCryptography.begin(); // every uploaded byte is hashed, and with TLS encrypted
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        // RequestBody.fromBytes would copy the content.
        put(
                key,
                RequestBody.fromContentProvider(() -> new ByteArrayInputStream(content), content.length, CONTENT_TYPE),
                config.timeout());
    }

    private void put(String key, RequestBody body, Duration timeout) throws IOException {
        call("write", key, timeout, s3 -> {
            PutObjectRequest.Builder request = PutObjectRequest.builder()
                    .bucket(bucket)
                    .key(root + key)
                    .overrideConfiguration(call -> call.apiCallTimeout(timeout));
            // Without TLS, the signature has a checksum of the content already.
            if (!S3Clients.endpoint(config).startsWith("http:")) {
                request.contentMD5(
                        Md5Utils.md5AsBase64(body.contentStreamProvider().newStream()));
            }
            return s3.putObject(request.build(), body);
        });
    }

    /** Stores a file of up to 5 GB as an object, without holding it in memory. */
    public void upload(String key, Path file) throws IOException {
        Duration timeout = config.timeout().multipliedBy(1 + Files.size(file) / BYTES_PER_TIMEOUT);
        put(key, RequestBody.fromFile(file), timeout);
    }

    @Override
    public byte[] get(String key, long offset, int length) throws IOException {
        return read(key, offset, length, range -> {
            byte[] bytes = new byte[length];
            range.readFully(bytes);
            return bytes;
        });
    }

    /** Makes a single request, because each one costs a round trip and a fee. */
    @Override
    public boolean startsWith(String key, byte[] content) throws IOException {
        return read(key, 0, content.length, range -> {
            byte[] buffer = new byte[Math.min(COMPARED_BYTES, content.length)];
            boolean isEqual = true;
            for (int offset = 0; offset < content.length; offset += buffer.length) {
                int length = Math.min(buffer.length, content.length - offset);
                range.readFully(buffer, 0, length);
                isEqual &= Arrays.equals(buffer, 0, length, content, offset, offset + length);
            }
            return isEqual;
        });
    }

    private <T> T read(String key, long offset, int length, RangeReader<T> reader) throws IOException {
        String range = offset + "-" + (offset + length - 1);
        GetObjectRequest request = GetObjectRequest.builder()
                .bucket(bucket)
                .key(root + key)
                .range("bytes=" + range)
                .build();
        return call(
                "read",
                key,
                config.timeout(),
                s3 -> s3.getObject(request, (response, body) -> readRange(response, body, range, reader)));
    }

    private static <T> T readRange(
            GetObjectResponse response, AbortableInputStream body, String range, RangeReader<T> reader)
            throws IOException {
        // A server may answer without a range if that is the whole object.
        boolean isRange = response.contentRange() == null
                ? range.startsWith("0-")
                : response.contentRange().startsWith("bytes " + range + "/");
        String problem = "the answer does not have exactly the bytes " + range;
        try {
            if (isRange) {
                T result = reader.read(new DataInputStream(body));
                if (body.read() < 0) {
                    return result;
                }
            }
        } catch (EOFException e) {
            throw new IOException(problem, e);
        }
        body.abort(); // closing would read the rest
        throw new IOException(problem);
    }

    @Override
    public void list(String prefix, Visitor visitor) throws IOException {
        ListObjectsV2Request.Builder next =
                ListObjectsV2Request.builder().bucket(bucket).prefix(root + prefix);
        while (true) {
            ListObjectsV2Request request = next.build();
            ListObjectsV2Response page = call("list", prefix, config.timeout(), s3 -> s3.listObjectsV2(request));
            for (S3Object object : page.contents()) {
                String key = object.key();
                if (key == null
                        || !key.startsWith(request.prefix())
                        || object.size() == null
                        || object.lastModified() == null) {
                    throw failure("list", prefix, "the answer has an incomplete or foreign entry", null);
                }
                if (!key.endsWith("/")) { // consoles store directories as such objects
                    visitor.visit(new Entry(key.substring(root.length()), object.size(), object.lastModified()));
                }
            }
            if (Boolean.FALSE.equals(page.isTruncated())) {
                return;
            }
            String token = page.nextContinuationToken();
            if (token == null || token.equals(request.continuationToken())) {
                throw failure("list", prefix, "the answer neither ends the list nor continues it", null);
            }
            next.continuationToken(token);
        }
    }

    @Override
    public void delete(String key) throws IOException {
        try {
            call(
                    "delete",
                    key,
                    config.timeout(),
                    s3 -> s3.deleteObject(request -> request.bucket(bucket).key(root + key)));
        } catch (NoSuchFileException e) {
            // Amazon reports success for a missing object, and some other servers do not.
        }
    }

    private <T> T call(String verb, String key, Duration timeout, Call<T> call) throws IOException {
        FutureTask<T> task = new FutureTask<>(() -> call.on(client()));
        try {
            threads.execute(task);
            return task.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            if (cause instanceof S3Exception refusal
                    && refusal.awsErrorDetails() != null
                    && "NoSuchKey".equals(refusal.awsErrorDetails().errorCode())) {
                throw new NoSuchFileException(this + "/" + key, null, "no such object");
            }
            throw failure(verb, key, reason(cause), cause);
        } catch (TimeoutException e) {
            throw failure(
                    verb,
                    key,
                    "no complete answer within " + timeout.toMillis() + " ms; check the endpoint and the network",
                    e);
        } catch (RejectedExecutionException | CancellationException e) {
            throw failure(verb, key, "the client is closed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + this);
        } finally {
            if (task.cancel(true)) {
                threads.remove(task);
            }
        }
    }

    private static String reason(Throwable failure) {
        String text = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        if (failure instanceof S3Exception refusal) {
            return text
                    + switch (refusal.statusCode()) {
                        case 301, 400 -> "; check the region and the endpoint";
                        case 401, 403 -> "; check the credentials and their permissions";
                        case 404 -> "; create the bucket, or correct its name";
                        default -> "";
                    };
        }
        return text.startsWith("Unable to load credentials")
                ? "found no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give this process a role. "
                        + text
                : text;
    }

    private IOException failure(String verb, String key, String reason, @Nullable Throwable cause) {
        return new IOException("cannot " + verb + " " + this + "/" + key + ": " + reason, cause);
    }

    private synchronized S3Client client() throws IOException {
        S3Client present = client.get();
        if (present == null) {
            present = S3Clients.create(config);
            client.set(present);
            if (threads.isShutdown()) {
                closeClient();
            }
        }
        return present;
    }

    /** Calls in progress fail. This does not wait for them. */
    @Override
    public void close() {
        threads.shutdownNow().forEach(waiting -> ((Future<?>) waiting).cancel(false));
        closeClient();
    }

    private void closeClient() {
        S3Client present = client.getAndSet(null);
        if (present != null) {
            present.close();
        }
    }

    @Override
    public String toString() {
        return config.url().replaceFirst("/$", "");
    }
}
