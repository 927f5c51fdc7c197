package io.stanchion.node.monitor;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.concurrent.Future;
import io.stanchion.node.monitor.QueryParameters.BadQueryException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client of the monitoring port. Owned by the event loop of its socket.
 *
 * <p>The socket is read only while no request is being answered, so the server works on one request per client at a time. A client that
 * shuts down its sending side after a request still gets the answer.
 */
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);

    /** Idle timeout, from one answer to the end of the next request. Prometheus keeps its connection, and usually asks once a minute. */
    private static final long REQUEST_SECONDS_MAX = 75;

    /** Write timeout for one answer. */
    private static final long ANSWER_SECONDS_MAX = 30;

    private static final long FAILED_LOGIN_MILLIS = 500;

    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final MonitorEndpoints pages;
    private final AdminApi api;
    private final PageThreads threads;
    private final IdleConnections idle;
    private final HttpDecoderFlowControl throttle;
    private @Nullable Future<?> deadline;

    /** Cancels a queued login. */
    private Runnable abandon = PageThreads.NOTHING;

    private boolean isWaitingForRequest;

    /** The client has closed its TLS session or has sent an invalid request, so the connection closes after the current answer. */
    private boolean isLastRequest;

    /** When the current request arrived. Read by the thread that builds the answer. */
    private long arrivalNanos;

    HttpConnection(
            MonitorEndpoints pages,
            AdminApi api,
            PageThreads threads,
            IdleConnections idle,
            HttpDecoderFlowControl throttle) {
        this.throttle = throttle;
        this.idle = idle;
        this.pages = pages;
        this.api = api;
        this.threads = threads;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        awaitRequest(ctx);
    }

    private void awaitRequest(ChannelHandlerContext ctx) {
        isWaitingForRequest = true;
        abandon = PageThreads.NOTHING;
        closeAfter(REQUEST_SECONDS_MAX, ctx);
        throttle.resume();
    }

    /** To be called whenever this server begins to wait for the client. */
    private void closeAfter(long seconds, ChannelHandlerContext ctx) {
        cancelDeadline(ctx);
        idle.begin(ctx);
        deadline = ctx.executor().schedule((Runnable) ctx::close, seconds, TimeUnit.SECONDS);
    }

    private void cancelDeadline(ChannelHandlerContext ctx) {
        idle.end(ctx);
        Future<?> present = deadline;
        if (present != null) {
            present.cancel(false);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
        if (!isWaitingForRequest) {
            isLastRequest = true; // a broken request line has come together with the end of the body before it
            return;
        }
        isWaitingForRequest = false;
        throttle.pause();
        arrivalNanos = System.nanoTime();
        cancelDeadline(ctx);
        Throwable fault = request.decoderResult().cause();
        if (fault != null) {
            refuse(ctx, statusOf(fault));
            return;
        }
        try {
            RequestTarget target = RequestTarget.parse(request.uri()).tryBelow(pages.basePath());
            if (target == null) {
                send(ctx, response(MonitorResponse.notFound()));
            } else if (AdminApi.isAt(target.path())) {
                ApiRequest asked = ApiRequest.of(
                        request, target, (InetSocketAddress) ctx.channel().remoteAddress());
                abandon = threads.execute(
                        asked, api, () -> answer(ctx, target, () -> api.answer(asked)), () -> onLoggedIn(ctx));
                if (abandon != PageThreads.NOTHING) {
                    idle.begin(ctx); // a slow login may wait for long, and its client may be gone
                }
            } else if (!request.method().equals(HttpMethod.GET)
                    && !request.method().equals(HttpMethod.HEAD)) {
                FullHttpResponse refusal = response(MonitorResponse.text(
                        MonitorResponse.METHOD_NOT_ALLOWED, "text/plain", "only GET is understood\n"));
                refusal.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
                send(ctx, refusal);
            } else {
                threads.of(target).execute(() -> answer(ctx, target, () -> pages.get(target)));
            }
        } catch (BadQueryException e) {
            send(ctx, response(MonitorResponse.text(MonitorResponse.BAD_REQUEST, "text/plain", e.reason())));
        } catch (RejectedExecutionException e) {
            idle.reject(ctx);
        }
    }

    /** Runs on another thread. An operation that has begun is not aborted because others need the connection. */
    private void onLoggedIn(ChannelHandlerContext ctx) {
        ctx.executor().execute(() -> idle.end(ctx));
    }

    private static HttpResponseStatus statusOf(Throwable fault) {
        if (fault instanceof TooLongHttpLineException) {
            return HttpResponseStatus.REQUEST_URI_TOO_LONG;
        }
        return fault instanceof TooLongHttpHeaderException
                ? HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE
                : HttpResponseStatus.BAD_REQUEST;
    }

    /** Closes the connection afterwards: the start of the next request cannot be found after a malformed request. */
    private void refuse(ChannelHandlerContext ctx, HttpResponseStatus status) {
        isWaitingForRequest = false;
        isLastRequest = true;
        FullHttpResponse refusal = response(MonitorResponse.text(status.code(), "text/plain", status.toString()));
        refusal.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        send(ctx, refusal);
    }

    /**
     * Runs on a page thread. After a large page the thread waits until {@link IdleConnections} has counted the answer, which bounds the
     * memory for unread answers. The thread never waits for the client.
     *
     * <p>A login that has failed is answered late, like that of a client, so that the timing does not reveal which users exist.
     */
    private void answer(ChannelHandlerContext ctx, RequestTarget target, Supplier<MonitorResponse> maker) {
        MonitorResponse page = make(target, maker);
        FullHttpResponse response = response(page);
        int bytes = response.content().readableBytes();
        long passed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - arrivalNanos);
        long delay = page.status() == MonitorResponse.UNAUTHORIZED ? Math.max(0, FAILED_LOGIN_MILLIS - passed) : 0;
        try {
            Future<?> counted = ctx.executor().schedule(() -> send(ctx, response), delay, TimeUnit.MILLISECONDS);
            if (bytes > IdleConnections.SMALL_ANSWER_BYTES_MAX) {
                counted.await();
            }
        } catch (RejectedExecutionException e) {
            log.debug("not answered, because the server is being closed: {}", target.path());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static MonitorResponse make(RequestTarget target, Supplier<MonitorResponse> maker) {
        try {
            return maker.get();
        } catch (RuntimeException e) {
            log.warn("monitoring request failed path={}", target.path(), e);
            return MonitorResponse.text(MonitorResponse.FAILED, "text/plain", "500 Internal Server Error\n");
        }
    }

    private static FullHttpResponse response(MonitorResponse page) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(page.status()),
                Unpooled.wrappedBuffer(page.body().getBytes(StandardCharsets.UTF_8)));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, page.contentType())
                .set(HttpHeaderNames.DATE, DATE.format(Instant.now()))
                .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes());
        page.headers().forEach(response.headers()::set);
        return response;
    }

    private void send(ChannelHandlerContext ctx, FullHttpResponse response) {
        closeAfter(ANSWER_SECONDS_MAX, ctx);
        idle.holdAnswer(ctx, response.content().readableBytes());
        ctx.writeAndFlush(response).addListener(written -> {
            if (isLastRequest) {
                ctx.close();
            } else if (written.isSuccess()) {
                awaitRequest(ctx);
            }
        });
    }

    /**
     * A client that has closed its TLS session sends no more requests, and may wait for the server's close_notify before it closes the
     * socket. The TLS handler is still running when it fires this event, so the reaction is deferred.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof HttpDecoderFlowControl.Refusal refusal) {
            refuse(ctx, refusal.status());
        } else if (event instanceof SslCloseCompletionEvent) {
            isLastRequest = true;
            if (isWaitingForRequest) {
                ctx.executor().execute(ctx::close);
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        cancelDeadline(ctx);
        abandon.run();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        log.debug("monitoring client {} is gone: {}", ctx.channel().remoteAddress(), cause.toString());
        ctx.close();
    }
}
