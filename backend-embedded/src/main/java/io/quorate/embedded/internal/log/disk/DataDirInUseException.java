package io.quorate.embedded.internal.log.disk;

/** Thrown if another user, in this process or another one, has opened the data directory. */
public final class DataDirInUseException extends StorageException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception that names the directory and the process that uses it, or −1 if that is unknown. */
    public DataDirInUseException(String location, long pid) {
        super("data directory " + location + " is in use by " + advice(pid), null);
    }

    private static String advice(long pid) {
        if (pid == ProcessHandle.current().pid()) {
            return "this process (" + pid
                    + "); share the ensemble that has it open, with one backend() for each client, or"
                    + " use another directory";
        }
        return "process " + (pid < 0 ? "(unknown)" : Long.toString(pid))
                + "; stop that process, or use another directory";
    }
}
