package io.stanchion.node.config.settings;

import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** URLs of other servers: a list, or text with commas between them. Each may contain a login, so errors never quote the value. */
record UrlsType(int defaultPort, boolean allowsWebSockets) implements ValueType<List<LinkUrl>> {
    /** A comma may also be part of a password. */
    private static final Pattern BEFORE_SCHEME = Pattern.compile(",(?=\\s*[a-z-]+://)");

    UrlsType(int defaultPort) {
        this(defaultPort, false);
    }

    @Override
    public List<LinkUrl> read(ConfigValue value) throws InvalidValueException {
        return ValueTypes.readList(value, this);
    }

    @Override
    public List<LinkUrl> parse(String text) throws InvalidValueException {
        List<LinkUrl> urls = new ArrayList<>();
        for (String url : text.contains("@") ? BEFORE_SCHEME.split(text, -1) : text.split(",", -1)) {
            if (!url.isBlank()) {
                urls.add(LinkUrl.parse(url.strip(), defaultPort)
                        .filter(read -> allowsWebSockets || !read.isWebSocket())
                        .orElseThrow(() -> invalidUrl(url.strip())));
            }
        }
        return List.copyOf(urls);
    }

    private InvalidValueException invalidUrl(String url) {
        boolean isWebSocket = url.startsWith("ws://") || url.startsWith("wss://");
        return new InvalidValueException(
                (isWebSocket && !allowsWebSockets ? "only leaf nodes connect over WebSockets; use " : "must be ")
                        + expected());
    }

    @Override
    public String show(List<LinkUrl> value) {
        return ValueTypes.showList(value, LinkUrl::toString);
    }

    @Override
    public String expected() {
        return "URLs like \"nats://user:password@host:" + defaultPort + '"';
    }

    @Override
    public boolean holdsSecret() {
        return true;
    }

    /** Reads the keys {@code url} and {@code urls} of a block, and reports if there is no URL. */
    List<LinkUrl> takeFrom(BlockReader block) {
        List<LinkUrl> urls = new ArrayList<>();
        for (String key : List.of("url", "urls")) {
            ConfigValue value = block.take(key);
            try {
                urls.addAll(value == null ? List.of() : read(value));
            } catch (InvalidValueException e) {
                block.fault(key + ": " + e.getMessage());
                block.take("urls");
                return List.of();
            }
        }
        if (urls.isEmpty()) {
            block.fault(
                    "url: is missing; add the address of the other server, like \"nats://host:" + defaultPort + '"');
        }
        return List.copyOf(urls);
    }
}
