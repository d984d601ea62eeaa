package io.quorate.config.internal.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * One directory on a disk whose power fails at a chosen step.
 *
 * <p>Unforced changes may survive in part: any beginning of a file, or its length without its data, and any first few
 * changes of the directory, in order, as a journal keeps them.
 */
final class PowerCutDisk {

    /** The end of the process. */
    static final class PowerCut extends Error {
        private static final long serialVersionUID = 1L;
    }

    private static final class Inode {
        private final ByteArrayOutputStream written = new ByteArrayOutputStream();
        private int forced;
    }

    private final RandomGenerator random;
    private int stepsBeforeCut;

    /** The directory after each change since it was forced; the newest is the last. */
    private final List<Map<String, Inode>> versions = new ArrayList<>(List.of(new TreeMap<>()));

    PowerCutDisk(RandomGenerator random) {
        this.random = random;
        this.stepsBeforeCut = Integer.MAX_VALUE;
    }

    /** Returns the path of a file, for code that is to write on this disk. */
    Path path(String name) {
        return new PowerCutFileSystem(this).getPath("/disk", name);
    }

    void cutAfter(int steps) {
        stepsBeforeCut = steps;
    }

    /** Writes the files that are there after the next start into a real directory. */
    void restartIn(Path directory) throws IOException {
        Map<String, Inode> survivors = versions.get(random.nextInt(versions.size()));
        for (Map.Entry<String, Inode> file : survivors.entrySet()) {
            Files.write(directory.resolve(file.getKey()), survivingPart(file.getValue()));
        }
    }

    private byte[] survivingPart(Inode inode) {
        byte[] all = inode.written.toByteArray();
        int length = inode.forced + random.nextInt(all.length - inode.forced + 1);
        if (random.nextBoolean()) {
            return Arrays.copyOf(all, length);
        }
        Arrays.fill(all, inode.forced, all.length, (byte) 0);
        return all;
    }

    // ---------------------------------------------------------------- what programs do

    private void step() {
        if (stepsBeforeCut <= 0) {
            throw new PowerCut();
        }
        stepsBeforeCut--;
    }

    List<String> names() {
        return List.copyOf(newest().keySet());
    }

    void create(String name) {
        step();
        change().put(name, new Inode());
    }

    void delete(String name) throws NoSuchFileException {
        step();
        inode(name);
        change().remove(name);
    }

    void rename(String from, String to) throws NoSuchFileException {
        step();
        Inode inode = inode(from);
        Map<String, Inode> changed = change();
        changed.remove(from);
        changed.put(to, inode);
    }

    /** Writes a part of the buffer, as a disk may. */
    int write(String name, ByteBuffer buffer) throws NoSuchFileException {
        step();
        byte[] part = new byte[1 + random.nextInt(buffer.remaining())];
        buffer.get(part);
        inode(name).written.writeBytes(part);
        return part.length;
    }

    void force(String name) throws NoSuchFileException {
        step();
        Inode inode = inode(name);
        inode.forced = inode.written.size();
    }

    void forceDirectory() {
        step();
        versions.subList(0, versions.size() - 1).clear();
    }

    private Map<String, Inode> newest() {
        return versions.get(versions.size() - 1);
    }

    private Map<String, Inode> change() {
        versions.add(new TreeMap<>(newest()));
        return newest();
    }

    private Inode inode(String name) throws NoSuchFileException {
        Inode inode = newest().get(name);
        if (inode == null) {
            throw new NoSuchFileException(name);
        }
        return inode;
    }
}
