package io.quorate.api.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the levels of a published module's API, and compares its stable signatures with its file {@code api.txt}.
 *
 * <p>Each such module has one test: {@code final class ApiTest extends ApiContract {}}.
 */
public abstract class ApiContract {

    private static final String REWRITE = "mvn -q test -Dtest=ApiTest \"-Dapi.rewrite\"";

    private final Path target = PublicApi.locationOf(getClass()).resolve("..").normalize();

    /** For subclasses. */
    protected ApiContract() {}

    /** Returns the types that are stable although their package is not. */
    protected Set<Class<?>> stableExceptions() {
        return Set.of();
    }

    @Test
    void stableSignaturesAreThoseInTheList() throws IOException, ClassNotFoundException {
        Path file = target.resolveSibling("api.txt");
        List<String> actual = listOf(api());
        if (Boolean.getBoolean("api.rewrite")) {
            Files.writeString(file, String.join("\n", actual) + "\n");
        }

        assertThat(Files.exists(file) ? Files.readAllLines(file) : List.<String>of())
                .withFailMessage(
                        "The API differs from %s. If you intend that, run this command and review the diff:%n  %s",
                        file, REWRITE)
                .isEqualTo(actual);
    }

    @Test
    void stableSignaturesNameOnlyStableTypes() throws IOException, ClassNotFoundException {
        PublicApi api = api();
        List<String> leaks = new ArrayList<>();
        for (Class<?> type : api.types()) {
            for (Signature signature : stableSignatures(api, type)) {
                signature.classes().stream()
                        .filter(named -> api.levelOf(named) != Level.STABLE)
                        .forEach(named -> leaks.add(type.getSimpleName() + ": " + signature + " names "
                                + named.getSimpleName() + " (" + api.levelOf(named) + ")"));
            }
        }

        assertThat(leaks)
                .as("stable signatures with other types: hide them, or mark them @Incubating or @ForAuthors")
                .isEmpty();
    }

    @Test
    void futuresComeFromAsyncMethodsWithBlockingTwins() throws IOException, ClassNotFoundException {
        PublicApi api = api();
        List<Method> misnamed = new ArrayList<>();
        for (Class<?> type : api.types()) {
            for (Signature member : PublicApi.members(type)) {
                if (member.element() instanceof Method method
                        && method.getReturnType() == CompletableFuture.class
                        && api.levelOf(type, member).compareTo(Level.INCUBATING) <= 0
                        && Stream.of(type.getMethods())
                                .noneMatch(twin -> method.getName().equals(twin.getName() + "Async"))) {
                    misnamed.add(method);
                }
            }
        }

        assertThat(misnamed)
                .as("methods that return a future: end the name with Async, and add a blocking method without it")
                .isEmpty();
    }

    /** Javadoc and IDEs do not show the annotation of a package on its types, so each type repeats it. */
    @Test
    void everyPublicTypeShowsOneLevel() throws IOException, ClassNotFoundException {
        List<String> unclear = new ArrayList<>();
        for (Class<?> type : api().types()) {
            List<Level> ofPackage = Level.declaredOn(type.getPackage());
            if (type.getEnclosingClass() == null && !ofPackage.isEmpty()) {
                List<Level> expected = stableExceptions().contains(type) ? List.of() : ofPackage;
                if (!Level.declaredOn(type).equals(expected)) {
                    unclear.add(type.getName() + " must be marked " + expected + ", not " + Level.declaredOn(type));
                }
            }
            Stream.<AnnotatedElement>concat(
                            Stream.of(type), PublicApi.members(type).stream().map(Signature::element))
                    .filter(element -> Level.declaredOn(element).size() > 1)
                    .forEach(element -> unclear.add(element + " has two levels"));
        }

        assertThat(unclear)
                .as("types without a clear level: repeat the annotation of the package, and use only one")
                .isEmpty();
    }

    private PublicApi api() throws IOException, ClassNotFoundException {
        return new PublicApi(target.resolve("classes"));
    }

    private static List<String> listOf(PublicApi api) {
        List<String> lines = new ArrayList<>();
        lines.add("# The stable API of this module. See docs/compatibility.md. This command rewrites the file:");
        lines.add("#   " + REWRITE);
        for (Level level : List.of(Level.STABLE, Level.INCUBATING, Level.FOR_AUTHORS)) {
            lines.add("# " + count(api, level));
        }
        for (Class<?> type : api.types()) {
            for (Signature signature : stableSignatures(api, type)) {
                lines.addAll(
                        signature.element() == type ? List.of("", signature.toString()) : List.of("    " + signature));
            }
        }
        return lines;
    }

    private static String count(PublicApi api, Level level) {
        long types =
                api.types().stream().filter(type -> api.levelOf(type) == level).count();
        long methods = api.types().stream()
                .flatMap(type -> PublicApi.members(type).stream()
                        .filter(member -> member.element() instanceof Executable && api.levelOf(type, member) == level))
                .count();
        return level + ": " + types + " types, " + methods + " methods and constructors";
    }

    /** Returns the declaration of a type and its stable members, or nothing if the type is not stable. */
    private static List<Signature> stableSignatures(PublicApi api, Class<?> type) {
        if (api.levelOf(type) != Level.STABLE) {
            return List.of();
        }
        return Stream.concat(
                        Stream.of(new Signature(type)),
                        PublicApi.members(type).stream().filter(member -> api.levelOf(type, member) == Level.STABLE))
                .toList();
    }
}
