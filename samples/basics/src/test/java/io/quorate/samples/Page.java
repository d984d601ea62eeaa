package io.quorate.samples;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/** A Markdown page of the repository. */
record Page(Path path, String text) {

    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    static final Path DOCS = ROOT.resolve("docs");
    static final Path GUIDE = DOCS.resolve("guide");

    private static final Pattern BLOCK = Pattern.compile("(?ms)^( *)```(\\w*)[^\n]*\n(.*?)^ *```");
    private static final Pattern LINK = Pattern.compile("\\[([^\\[\\]]*)]\\(([^)#:]*)(?:#([^)]*))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.*)");

    /** A link within the repository. The anchor is empty if the link has none. */
    record Link(String label, Path target, String anchor) {}

    static Page read(Path path) {
        try {
            return new Page(path, Files.readString(path));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a part of this page, whose links lead to the same files. */
    Page part(String part) {
        return new Page(path, part);
    }

    /** Returns the code blocks of a language, without the indentation of their fences. */
    List<String> blocks(String language) {
        return BLOCK.matcher(text)
                .results()
                .filter(block -> block.group(2).equals(language))
                .map(block -> block.group(3).indent(-block.group(1).length()))
                .toList();
    }

    List<Link> links() {
        return LINK.matcher(prose())
                .results()
                .map(link -> new Link(link.group(1), resolve(link.group(2)), Objects.toString(link.group(3), "")))
                .toList();
    }

    private Path resolve(String target) {
        return target.isEmpty() ? path : path.resolveSibling(target).normalize();
    }

    /** Returns the names by which links refer to the headings. */
    List<String> anchors() {
        return HEADING.matcher(prose())
                .results()
                .map(heading -> heading.group(1).replaceAll("[^A-Za-z0-9 -]", ""))
                .map(heading -> heading.toLowerCase(Locale.ROOT).replace(' ', '-'))
                .toList();
    }

    private String prose() {
        return BLOCK.matcher(text).replaceAll("");
    }

    @Override
    public String toString() {
        return ROOT.relativize(path).toString();
    }
}
