package io.quorate.remote.internal.request;

import com.google.common.net.HostAndPort;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.utils.ZookeeperFactory;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Version;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * Adapts to the versions of ZooKeeper's client, Curator and Guava on the class path, which other libraries of the
 * application may have chosen.
 *
 * <p>Each check looks for a member that came with the oldest supported version. A version number would not do, because
 * an application that merges its jars may lose the number. {@code LibrariesTest} ensures that the backend uses nothing
 * newer.
 */
public final class Libraries {

    private static final boolean EVENTS_HAVE_ZXIDS = has(() -> WatchedEvent.class.getMethod("getZxid"));

    private Libraries() {}

    /** Returns the revision of an event. It is not positive if the client or the server is older than 3.9. */
    static long zxid(WatchedEvent event) {
        return EVENTS_HAVE_ZXIDS ? event.getZxid() : -1;
    }

    /**
     * Refuses libraries that are too old.
     *
     * @throws IllegalStateException naming each such library with its version and the oldest one that works
     */
    public static void check() {
        List<String> old = new ArrayList<>();
        if (!has(() -> Code.class.getField("QUOTAEXCEEDED"))) {
            // Some releases report a hyphen without a qualifier.
            String found = Version.getVersion().replaceFirst("-$", "");
            old.add(tooOld("org.apache.zookeeper:zookeeper", "3.7.0", found));
        }
        if (!has(() -> CuratorFrameworkFactory.Builder.class.getMethod("getZkClientConfig"))) {
            old.add(tooOld("org.apache.curator:curator-framework", "5.2.0"));
        }
        if (!has(() -> ZookeeperFactory.class.getMethod(
                "newZooKeeper", String.class, int.class, Watcher.class, boolean.class, ZKClientConfig.class))) {
            old.add(tooOld("org.apache.curator:curator-client", "5.2.0"));
        }
        if (!has(() -> HostAndPort.class.getMethod("getHost"))) {
            old.add(tooOld("com.google.guava:guava", "20.0"));
        }
        if (!old.isEmpty()) {
            throw new IllegalStateException("the ZooKeeper backend needs " + String.join("; and ", old)
                    + "; set a newer version in the dependency management of your build");
        }
    }

    private static boolean has(Callable<?> member) {
        try {
            member.call();
            return true;
        } catch (Exception | LinkageError missing) {
            return false;
        }
    }

    private static String tooOld(String artifact, String needed) {
        Properties pom = new Properties();
        String resource = "/META-INF/maven/" + artifact.replace(':', '/') + "/pom.properties";
        try (InputStream in = Libraries.class.getResourceAsStream(resource)) {
            if (in != null) {
                pom.load(in);
            }
        } catch (IOException e) {
            pom.clear();
        }
        return tooOld(artifact, needed, pom.getProperty("version", "an older one or none"));
    }

    private static String tooOld(String artifact, String needed, String found) {
        return artifact + " " + needed + " or newer, but found " + found;
    }
}
