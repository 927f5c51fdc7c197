package io.stanchion.node.monitor;

import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/**
 * An HTTP request to the admin API.
 *
 * @param client the source of the request, which may be a proxy
 */
record ApiRequest(
        HttpVersion version,
        HttpMethod method,
        RequestTarget target,
        HttpHeaders headers,
        String body,
        InetAddress client) {
    static ApiRequest of(FullHttpRequest request, RequestTarget target, InetSocketAddress client) {
        return new ApiRequest(
                request.protocolVersion(),
                request.method(),
                target,
                request.headers(),
                request.content().toString(StandardCharsets.UTF_8),
                client.getAddress());
    }

    /** Whether the request uses HTTP/1.0, as some proxies do by default. */
    boolean isOldHttp() {
        return version.equals(HttpVersion.HTTP_1_0);
    }

    boolean isPost() {
        return method.equals(HttpMethod.POST);
    }

    boolean isGet() {
        return method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD);
    }

    /** Empty if the request does not have it. */
    String header(CharSequence name) {
        return headers.get(name, "");
    }
}
