package io.quorate.remote.internal.request;

import io.quorate.QuorateException;
import java.util.List;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.ACL;

/** Chooses the access control list of each new node. Called on the event loop. */
public interface AccessLists {

    /** Returns the list for a path, which includes the namespaces but not the chroot. Throws nothing. */
    List<ACL> of(String path);

    /** Like {@link Replies#failure}, for a request that creates nodes with these lists. */
    default QuorateException failure(Code code, String what) {
        return Replies.failure(code, what);
    }
}
