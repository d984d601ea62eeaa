package io.quorate.spi.kit;

import io.quorate.ForAuthors;

/**
 * A daemon thread that inherits no {@link InheritableThreadLocal} values. All threads of Quorate have this type.
 *
 * <p>A pool starts a thread from whichever thread submits a task, which may be serving a request. An ordinary thread
 * would keep that request's values, such as a tenant, and run all later tasks with them.
 *
 * <p>The thread has the context class loader of its creator, as an ordinary thread does.
 */
@ForAuthors
public class IsolatedThread extends Thread {

    /** Creates a thread for a task, without starting it. Escapes the name, because log lines contain it. */
    @SuppressWarnings("this-escape") // The setters only assign fields.
    public IsolatedThread(Runnable task, String name) {
        super(null, task, BackendText.printable(name), 0, false);
        setDaemon(true);
        // A thread that inherits no values gets the system class loader.
        setContextClassLoader(currentThread().getContextClassLoader());
    }

    /** Creates a thread for a subclass that overrides {@link #run}. */
    protected IsolatedThread(String name) {
        this(() -> {}, name);
    }
}
