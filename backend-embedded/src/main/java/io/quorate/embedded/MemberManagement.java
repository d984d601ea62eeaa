package io.quorate.embedded;

import static io.quorate.internal.Printable.printable;

import io.quorate.internal.EscapingLogger;
import java.util.HashMap;
import java.util.Map;
import javax.management.InstanceAlreadyExistsException;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.StandardMBean;
import org.slf4j.Logger;

/**
 * Registers an {@link EnsembleMember} at JMX servers, and unregisters it from all of them when it stops. Not
 * thread-safe: the member calls it under its lock.
 */
final class MemberManagement {

    private static final Logger log = EscapingLogger.of(MemberManagement.class);

    private final Map<MBeanServer, ObjectName> registrations = new HashMap<>();

    /** Registers the attributes of the member. The server keeps them, so each call needs another object. */
    ObjectName register(MBeanServer server, EnsembleMemberMXBean attributes) {
        String cluster = attributes.getCluster();
        int id = attributes.getId();
        try {
            // Neither part of the name has a character that a name must quote.
            ObjectName name = new ObjectName("io.quorate:type=EnsembleMember,cluster=" + cluster + ",member=" + id);
            server.registerMBean(new StandardMBean(attributes, EnsembleMemberMXBean.class, true), name);
            registrations.put(server, name);
            return name;
        } catch (InstanceAlreadyExistsException e) {
            throw new IllegalStateException(
                    printable("member " + id + " of cluster " + cluster + " is registered there already"), e);
        } catch (JMException e) {
            throw new IllegalStateException(printable("the member cannot be registered: " + e.getMessage()), e);
        }
    }

    void unregister() {
        registrations.forEach((server, name) -> {
            try {
                server.unregisterMBean(name);
            } catch (InstanceNotFoundException e) {
                log.debug("{} is unregistered from JMX", name);
            } catch (JMException e) {
                log.warn("{} could not be unregistered", name, e);
            }
        });
        registrations.clear();
    }
}
