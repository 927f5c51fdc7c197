package io.stanchion.raftsm.correction;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.util.PureJavaCrc32C;

/**
 * What the corrections rely on beyond the API of Ratis. An embedding application chooses the versions and the order of its jars. With the wrong
 * ones a node would run normally, and could lose entries in an election.
 */
public final class RatisRequirements {
    /** Follow the checklist in {@code raft-sm/RATIS.md} before you change this. */
    static final String VERSION = "3.3.0";

    private static final String DIVISION = "org.apache.ratis.server.impl.RaftServerImpl";

    private RatisRequirements() {}

    /** Sets the properties that {@link FollowerSafetyGuard} needs. */
    public static void configure(RaftProperties properties) {
        // Otherwise a follower appends on another thread, after the call has returned. That also halves the throughput.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    }

    /** @throws IOException if a node must not run with the Ratis on the class path */
    public static void check() throws IOException {
        checkVersions(RaftServer.class.getClassLoader());
        checkLock(DIVISION);
        checkReplaced(SegmentedRaftLogOutputStream.class);
        checkReplaced(PureJavaCrc32C.class);
    }

    /** Each jar of Ratis states its version. */
    static void checkVersions(ClassLoader loader) throws IOException {
        List<URL> files = Collections.list(loader.getResources("ratis-version.properties"));
        if (files.isEmpty()) {
            throw unsuitable("the resource ratis-version.properties is missing");
        }
        for (URL file : files) {
            Properties jar = new Properties();
            try (InputStream in = file.openStream()) {
                jar.load(in);
            }
            String version = jar.getProperty("version");
            if (!VERSION.equals(version)) {
                throw unsuitable(file + " has the version " + version);
            }
        }
    }

    /** Ratis must change the term and the role under the monitor of the division, which {@link FollowerSafetyGuard} takes. */
    static void checkLock(String divisionClass) throws IOException {
        Class<?> division;
        try {
            division = Class.forName(divisionClass, false, RaftServer.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw unsuitable("the class " + divisionClass + " is missing");
        }
        boolean isLocked = Arrays.stream(division.getDeclaredMethods())
                .anyMatch(method ->
                        method.getName().equals("changeToFollower") && Modifier.isSynchronized(method.getModifiers()));
        if (!isLocked || !RaftServer.Division.class.isAssignableFrom(division)) {
            throw unsuitable(divisionClass + " does not change its term under the monitor of the division");
        }
    }

    static void checkReplaced(Class<?> loaded) throws IOException {
        if (!loaded.isAnnotationPresent(ReplacesRatisClass.class)) {
            throw new IOException("Stanchion replaces " + loaded.getName() + ", but the original was loaded;"
                    + " put the jar raft-sm before the jars of Apache Ratis on the class path");
        }
    }

    private static IOException unsuitable(String reason) {
        return new IOException("Stanchion needs Apache Ratis " + VERSION + ", but " + reason
                + "; put the jars of that version on the class path, and no others of Ratis");
    }
}
