package io.quorate.remote;

import static java.util.Objects.requireNonNull;

import io.quorate.spi.kit.BackendText;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.zookeeper.data.ACL;

/** Chooses the access control list of each new node. Called on the event loop. */
interface AccessLists {

    /** Returns the list for a path, which includes the namespaces but not the chroot. Throws nothing. */
    List<ACL> of(String path);

    /** Asks a provider as Curator does. If it fails, the list is empty, and the servers refuse to create the node. */
    static AccessLists from(ACLProvider provider) {
        return path -> {
            try {
                List<ACL> acl = provider.getAclForPath(path);
                return new ArrayList<>(acl != null ? acl : requireNonNull(provider.getDefaultAcl(), "default ACL"));
            } catch (Throwable e) {
                BackendText.logger(AccessLists.class).error("The aclProvider failed, so {} is not created", path, e);
                return List.of();
            }
        };
    }
}
