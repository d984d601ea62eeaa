package io.quorate.remote.internal.session;

import static java.util.Objects.requireNonNull;

import io.quorate.AccessDeniedException;
import io.quorate.QuorateException;
import io.quorate.remote.internal.request.AccessLists;
import io.quorate.remote.internal.request.Replies;
import io.quorate.spi.kit.BackendText;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gets the access control list (ACL) of each new node from the user's {@link ACLProvider}. Like Curator, it asks for
 * the ACL of the path first, and uses the provider's default ACL if that is {@code null}.
 *
 * <p>If the provider throws or gives no ACL, {@link #of} returns an empty list, so ZooKeeper refuses to create the node
 * and answers {@code INVALIDACL}. {@link #failure} turns that answer into an exception whose cause is the provider's
 * most recent failure.
 *
 * <p>Not thread-safe: only the event loop may use it.
 */
final class ProvidedAccessLists implements AccessLists {

    private static final Logger log = BackendText.logger(ProvidedAccessLists.class);

    private final ACLProvider provider;
    private String failedPath = "";
    private @Nullable Throwable cause;

    ProvidedAccessLists(ACLProvider provider) {
        this.provider = provider;
    }

    @Override
    @SuppressWarnings("MixedMutabilityReturnType")
    public List<ACL> of(String path) {
        try {
            List<ACL> acl = provider.getAclForPath(path);
            return new ArrayList<>(acl != null ? acl : requireNonNull(provider.getDefaultAcl(), "default ACL"));
        } catch (Throwable e) {
            log.error("The aclProvider failed, so {} is not created", path, e);
            failedPath = path;
            cause = e;
            return List.of();
        }
    }

    @Override
    public QuorateException failure(Code code, String what) {
        if (code != Code.INVALIDACL || cause == null) {
            return Replies.failure(code, what);
        }
        return new AccessDeniedException(
                BackendText.printable(what + " lacks a valid access control list: the aclProvider failed, most"
                        + " recently for " + failedPath + ": " + cause),
                cause);
    }
}
