package io.quorate.lock.testing;

import io.quorate.Quorate;
import io.quorate.lease.Contender;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.testing.RecipeContract;
import java.util.List;

/** Clients of one lock, for the contracts that test it from several sides. */
abstract class OneLockWorld extends RecipeContract {

    static final String NAME = "orders/42";

    final LockLease acquire(Quorate client) {
        return await(client.lock(NAME).acquireAsync());
    }

    final LockLease acquire(Quorate client, SuspensionPolicy policy) {
        DistributedLock lock =
                DistributedLock.builder(NAME).suspensionPolicy(policy).build(client);
        return await(lock.acquireAsync());
    }

    final List<Contender> contenders(Quorate client) {
        return await(client.lock(NAME).viewAsync()).all();
    }
}
