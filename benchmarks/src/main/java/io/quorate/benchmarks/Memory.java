package io.quorate.benchmarks;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.ArrayList;
import java.util.List;
import javax.management.JMException;
import javax.management.ObjectName;

/** Measures the memory of clients that take locks, in KiB. The servers must run in other processes. */
final class Memory {

    private static final double KIB = 1024;
    private static final int CYCLES = 200;
    private static final int CLIENTS = 8;

    private Memory() {}

    /** Returns the memory that all threads allocate for one cycle. */
    static Figure allocated(Client client) throws Exception {
        // The first cycles load classes and prepare statements.
        lock(client, CYCLES / 4);
        long before = allocatedBytes();
        lock(client, CYCLES);
        return Figure.of((allocatedBytes() - before) / KIB / CYCLES);
    }

    /** Returns the heap that one more client keeps after some cycles, with its pool and its connections. */
    static Figure retained(Service service) throws Exception {
        List<Client> clients = new ArrayList<>();
        try {
            // The first client also pays for the state that all clients share.
            addClient(service, clients);
            long before = usedHeap();
            for (int i = 0; i < CLIENTS; i++) {
                addClient(service, clients);
            }
            return Figure.of((usedHeap() - before) / KIB / CLIENTS);
        } finally {
            clients.forEach(Client::close);
        }
    }

    private static void addClient(Service service, List<Client> clients) throws Exception {
        Client client = service.client(clients.size());
        clients.add(client);
        lock(client, CYCLES / CLIENTS);
    }

    private static void lock(Client client, int cycles) throws Exception {
        Load.Operation cycle = client.lock("memory", () -> true);
        for (int i = 0; i < cycles; i++) {
            cycle.run();
        }
    }

    /** Unlike the sum over all threads, this includes the threads that have ended. */
    private static long allocatedBytes() throws JMException {
        return (Long) ManagementFactory.getPlatformMBeanServer()
                .getAttribute(new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME), "TotalThreadAllocatedBytes");
    }

    private static long usedHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                // The current usage would count the buffers that threads have reserved since the collection.
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }
}
