package io.stanchion.raftsm.model;

/** Names the stream or channel at which a command for many of them has thrown. */
public final class ChannelFaultException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final long channelId;

    public ChannelFaultException(Channel channel, RuntimeException cause) {
        super(cause);
        this.channelId = channel.id();
    }

    public long channelId() {
        return channelId;
    }
}
