package io.stanchion.gateway.core.router;

import org.jspecify.annotations.Nullable;

/** One announcement of a subscriber, as it is reached over one connection. Compared by identity, see {@link Router#destination}. */
public final class AnnouncedPath implements NextHop.Path {
    private final NextHop.Path connection;

    private AnnouncedPath(NextHop.Path connection) {
        this.connection = connection;
    }

    /** Returns the former path while it uses the present connection to the next hop; null if there is no connection. */
    @SuppressWarnings("ReferenceEquality")
    static @Nullable AnnouncedPath to(NextHop next, @Nullable AnnouncedPath former) {
        NextHop.Path present = next.path();
        if (present == null) {
            return null;
        }
        return former != null && former.connection == present ? former : new AnnouncedPath(present);
    }

    /** The same object for all subscribers behind that connection. */
    public NextHop.Path connection() {
        return connection;
    }

    @Override
    public boolean isWritable() {
        return connection.isWritable();
    }

    @Override
    public boolean hasRoomForResponses() {
        return connection.hasRoomForResponses();
    }
}
