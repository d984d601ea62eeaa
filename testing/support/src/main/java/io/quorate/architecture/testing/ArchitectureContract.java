package io.quorate.architecture.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.quorate.support.Gate;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * The architecture tests that every module passes.
 *
 * <p>A subclass names the packages that its module may use, and adds the rules that hold for that module alone. By
 * default, no class may read a clock, start a thread or draw a random number: a subclass states the exceptions.
 */
@Gate
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class ArchitectureContract {
    private JavaClasses mainClasses = new ClassFileImporter().importClasses();

    /** For subclasses. */
    protected ArchitectureContract() {}

    /** Returns the packages, in ArchUnit's notation, that the module may use beside {@code java..} and its own. */
    protected abstract Set<String> allowedPackages();

    /** Returns the names of the classes that may read a clock or block on one. */
    protected Set<String> clockReaders() {
        return Set.of();
    }

    /** Returns the names of the classes that may park a thread for some real time. This permits no clock. */
    protected Set<String> sleepers() {
        return Set.of();
    }

    /** Returns the names of the classes that may read the system properties of a product that they replace. */
    protected Set<String> propertyReaders() {
        return Set.of();
    }

    /** Returns the names of the classes that may start a thread or create an executor. */
    protected Set<String> threadOwners() {
        return Set.of();
    }

    /** Returns the names of the classes that make a library start threads, and do so on an {@code IsolatedThread}. */
    protected Set<String> libraryThreadStarters() {
        return Set.of();
    }

    /**
     * Returns the names of the classes that a framework needs to be serializable. They must have no serialized field.
     */
    protected Set<String> serializableClasses() {
        return Set.of();
    }

    /** Returns the names of the classes that may draw from a source of randomness that no seed decides. */
    protected Set<String> randomSources() {
        return Set.of();
    }

    /** Checks a rule against the main classes of the module. */
    protected final void check(ArchRule rule) {
        rule.allowEmptyShould(true).check(mainClasses);
    }

    @BeforeAll
    void importMainClasses() throws URISyntaxException, IOException {
        mainClasses = importModule();
    }

    @Test
    void moduleHasClassesToCheck() {
        assertThat(mainClasses).as("main classes of the module").isNotEmpty();
    }

    @Test
    void exceptionsToTheRulesNameClassesThatExist() {
        Set<String> unknown = new TreeSet<>(clockReaders());
        unknown.addAll(sleepers());
        unknown.addAll(propertyReaders());
        unknown.addAll(threadOwners());
        unknown.addAll(libraryThreadStarters());
        unknown.addAll(randomSources());
        unknown.addAll(serializableClasses());
        unknown.removeIf(mainClasses::contain);
        assertThat(unknown)
                .as("classes with a permission that are not in the module: delete the permission")
                .isEmpty();
    }

    @Test
    void moduleUsesAllowedPackagesOnly() {
        check(ArchitectureRules.onlyAllowedPackages(allowedPackages()));
    }

    @Test
    void packagesFormNoCycle() {
        check(ArchitectureRules.packagesFormNoCycle());
    }

    @Test
    void timeIsInjected() {
        check(ArchitectureRules.clocksAreInjected(clockReaders()));
    }

    @Test
    void sleepsAreDeclared() {
        check(ArchitectureRules.timedParksAreDeclared(sleepers()));
    }

    @Test
    void threadsAreInjected() {
        check(ArchitectureRules.threadsAreInjected(threadOwners()));
    }

    @Test
    void threadsInheritNothing() {
        check(ThreadRules.threadsInheritNothing(libraryThreadStarters()));
    }

    @Test
    void randomnessIsInjected() {
        check(ArchitectureRules.randomnessIsInjected(randomSources()));
    }

    @Test
    void asynchronousStepsNameTheirExecutor() {
        check(ArchitectureRules.asynchronousStepsNameTheirExecutor());
    }

    @Test
    void waitsRunNoForeignTask() {
        check(ArchitectureRules.waitsRunNoForeignTask());
    }

    @Test
    void configurationIsPassedIn() {
        check(ArchitectureRules.noSystemPropertyIsRead(propertyReaders()));
    }

    @Test
    void textIgnoresTheDefaultLocale() {
        check(ArchitectureRules.textIgnoresTheDefaultLocale());
    }

    @Test
    void logsEscapeForeignText() {
        check(ArchitectureRules.logsEscapeForeignText());
    }

    @Test
    void exceptionsEscapeForeignText() {
        check(ArchitectureRules.exceptionsEscapeForeignText());
    }

    @Test
    void ownershipIsNotTiedToThreads() {
        check(ArchitectureRules.noThreadLocal());
    }

    @Test
    void nothingIsSerializedByJava() {
        check(ArchitectureRules.noStreamOfObjects());
    }

    @Test
    void nothingAsksToBeSerialized() {
        check(ArchitectureRules.nothingDeclaresSerializable(serializableClasses()));
    }

    @Test
    void namesSayWhatThingsAre() {
        check(ArchitectureRules.namesSayWhatThingsAre());
    }

    @Test
    void fieldsThatOthersSeeAreFinal() {
        check(ArchitectureRules.publicFieldsAreFinal());
    }

    @Test
    void staticFieldsAreFinal() {
        check(ArchitectureRules.staticFieldsAreFinal());
    }

    @Test
    void staticFieldsHoldNoState() {
        check(ArchitectureRules.staticFieldsHoldNoState());
    }

    @Test
    void nativeImageMetadataIsComplete() throws URISyntaxException, IOException {
        assertThat(NativeImageMetadata.problems(location(), mainClasses))
                .as("changes below src/main/resources/META-INF/native-image/io.quorate/ARTIFACT")
                .isEmpty();
    }

    @Test
    void nameOfAPackageShowsWhetherItIsInternal() throws URISyntaxException {
        ModuleFinder.of(location()).findAll().stream()
                .map(ModuleReference::descriptor)
                .filter(module -> !module.isAutomatic())
                .forEach(module -> assertThat(module.exports())
                        .as("the exported packages: export a package, or move it below one that is named internal")
                        .filteredOn(exports -> !exports.isQualified())
                        .extracting(ModuleDescriptor.Exports::source)
                        .containsExactlyInAnyOrderElementsOf(exportedPackages()));
    }

    @Test
    void everyPackageIsNullMarked() {
        Set<String> unmarked = new TreeSet<>();
        for (JavaClass type : mainClasses) {
            if (!type.getPackage().isAnnotatedWith("org.jspecify.annotations.NullMarked")) {
                unmarked.add(type.getPackageName());
            }
        }
        // The module descriptor is a class in the unnamed package.
        unmarked.remove("");
        assertThat(unmarked)
                .as(
                        "packages without @NullMarked: add a package-info.java that carries it and says what the package is")
                .isEmpty();
    }

    /**
     * Returns a main class of the module under test. The default is the test itself, whose module has its classes
     * beside it.
     */
    protected Class<?> mainClass() {
        return getClass();
    }

    /** Returns the public types of the packages that the module exports. */
    public final Stream<Class<?>> exportedTypes() {
        Set<String> exported = exportedPackages();
        return mainClasses.stream()
                .filter(ArchitectureContract::isPublic)
                .filter(type -> exported.contains(type.getPackageName()))
                .map(JavaClass::reflect);
    }

    private static boolean isPublic(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass().map(ArchitectureContract::isPublic).orElse(true);
    }

    /** Returns all packages but those with {@code internal} in their names. */
    private Set<String> exportedPackages() {
        return mainClasses.stream()
                .map(JavaClass::getPackageName)
                .filter(name -> !name.isEmpty() && !name.contains(".internal"))
                .collect(Collectors.toSet());
    }

    private JavaClasses importModule() throws URISyntaxException, IOException {
        Path location = location();
        if (Files.isRegularFile(location)) {
            try (JarFile jar = new JarFile(location.toFile())) {
                return new ClassFileImporter().importJar(jar);
            }
        }
        return new ClassFileImporter().importPath(location);
    }

    /** Returns the directory or the jar with the main classes of the module. */
    private Path location() throws URISyntaxException {
        Path location = Path.of(
                mainClass().getProtectionDomain().getCodeSource().getLocation().toURI());
        return Files.isRegularFile(location) ? location : location.resolveSibling("classes");
    }
}
