package io.quorate.embedded.internal.tree.codec;

import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.AccessList.Grant;
import io.quorate.embedded.internal.tree.txn.AccessList.Identity;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import java.util.List;

/** Encodes access lists and identities, as parts of requests, transactions and snapshots. */
public final class AccessListCodec {

    private AccessListCodec() {}

    public static void write(BinaryOutput output, AccessList list) {
        output.number(list.grants().size());
        for (Grant grant : list.grants()) {
            output.signed(grant.permissions());
            write(output, grant.to());
        }
    }

    static AccessList read(BinaryInput input) {
        List<Grant> grants =
                input.list(TreeLimits.HARD_COMMIT_SIZE, each -> new Grant(each.signedInt(), readIdentity(each)));
        if (grants.isEmpty()) {
            throw new MalformedDataException("an access list must have an entry");
        }
        return new AccessList(grants);
    }

    /** Reads an access list that is not {@link AccessList#OPEN}, which has a shorter form. */
    public static AccessList readRestricted(BinaryInput input) {
        AccessList list = read(input);
        if (list.isOpen()) {
            throw new MalformedDataException("an access list is not in its shortest form");
        }
        return list;
    }

    static void write(BinaryOutput output, Identity identity) {
        output.text(identity.scheme());
        output.text(identity.name());
    }

    static Identity readIdentity(BinaryInput input) {
        return new Identity(input.text(TreeLimits.HARD_TXN_BYTES), input.text(TreeLimits.HARD_TXN_BYTES));
    }
}
