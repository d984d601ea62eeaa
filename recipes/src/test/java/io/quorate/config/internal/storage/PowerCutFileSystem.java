package io.quorate.config.internal.storage;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Leads from {@link Path} to a {@link PowerCutDisk}, for programs that write files in the usual way. */
final class PowerCutFileSystem extends FileSystem {

    private final PowerCutProvider provider;

    PowerCutFileSystem(PowerCutDisk disk) {
        this.provider = new PowerCutProvider(this, disk);
    }

    @Override
    public Path getPath(String first, String... more) {
        return wrapped(Path.of(first, more));
    }

    /** Returns a path that does as a real one does, but belongs to this file system. */
    @SuppressWarnings("NullAway") // A method without parameters has no array of arguments.
    Path wrapped(Path real) {
        return (Path) Proxy.newProxyInstance(
                Path.class.getClassLoader(), new Class<?>[] {Path.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getFileSystem")) {
                        return this;
                    }
                    Object @Nullable [] unwrapped = arguments == null
                            ? null
                            : Arrays.stream(arguments)
                                    .map(argument ->
                                            argument instanceof Path path ? Path.of(path.toString()) : argument)
                                    .toArray();
                    try {
                        Object result = method.invoke(real, unwrapped);
                        return result instanceof Path path ? wrapped(path) : result;
                    } catch (InvocationTargetException e) {
                        throw requireNonNull(e.getCause());
                    }
                });
    }

    @Override
    public FileSystemProvider provider() {
        return provider;
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return Set.of("basic");
    }

    @Override
    public void close() {}

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public String getSeparator() {
        return "/";
    }

    @Override
    public Iterable<Path> getRootDirectories() {
        return List.of();
    }

    @Override
    public Iterable<FileStore> getFileStores() {
        return List.of();
    }

    @Override
    public PathMatcher getPathMatcher(String pattern) {
        throw new UnsupportedOperationException();
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        throw new UnsupportedOperationException();
    }

    @Override
    public WatchService newWatchService() {
        throw new UnsupportedOperationException();
    }
}
