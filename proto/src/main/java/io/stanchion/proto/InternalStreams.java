package io.stanchion.proto;

/** The streams in which the server keeps state of its own. Only the server creates them, writes to them and consumes them. */
public final class InternalStreams {
    public static final String MQTT_SESSIONS = "$MQTT_sessions";
    public static final String MQTT_RETAINED = "$MQTT_retained";

    private InternalStreams() {}

    /** Other names with this prefix are ordinary streams: a linked nats-server can keep its own MQTT state in this cluster. */
    public static boolean contains(String stream) {
        return stream.equals(MQTT_SESSIONS) || stream.equals(MQTT_RETAINED);
    }
}
