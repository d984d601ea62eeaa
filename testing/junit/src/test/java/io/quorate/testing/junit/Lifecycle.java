package io.quorate.testing.junit;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One way to write a test class with the extension. It generates the source of such a class. The class has two tests,
 * which pass their client and ensemble to its field {@code application}.
 */
record Lifecycle(Registration registration, Place place, Kind kind) {

    /** The cell that all advice leads to. */
    static final Lifecycle PLAIN = new Lifecycle(Registration.ANNOTATION, Place.BEFORE_EACH, Kind.TEST);

    private static final String PARAMETERS = "Quorate client, EmbeddedEnsemble ensemble";
    private static final String USE = "application.accept(client, ensemble);";
    private static final String KEEP = "kept = () -> { " + USE + " };";
    private static final String CONCURRENT = "@Execution(ExecutionMode.CONCURRENT) ";

    /** The outer class always asks for one member, and an inner annotation for two. */
    enum Registration {
        ANNOTATION,
        STATIC_FIELD,
        INSTANCE_FIELD,
        NESTED,
        NESTED_WITH_ANNOTATION,
        FIELD_AND_NESTED_ANNOTATION,
        TWO_FIELDS;

        boolean isNested() {
            return this == NESTED || this == NESTED_WITH_ANNOTATION || this == FIELD_AND_NESTED_ANNOTATION;
        }
    }

    /** The place of the parameters. */
    enum Place {
        CONSTRUCTOR,
        BEFORE_ALL,
        BEFORE_EACH,
        TEST,
        AFTER_EACH
    }

    enum Kind {
        TEST,
        REPEATED,
        PARAMETERIZED,
        FACTORY,
        PARAMETERIZED_CLASS;

        /** Returns the kinds that this version of JUnit has. */
        static Stream<Kind> available() {
            boolean hasClasses = Kind.class.getResource("/org/junit/jupiter/params/ParameterizedClass.class") != null;
            return Stream.of(values()).filter(kind -> hasClasses || kind != PARAMETERIZED_CLASS);
        }
    }

    /**
     * A refusal of a cell.
     *
     * @param advice a part of the message
     * @param followed the cell of a user who follows it
     */
    record Refusal(String advice, Lifecycle followed) {}

    static List<Lifecycle> all() {
        return Stream.of(Registration.values())
                .flatMap(registration -> Stream.of(Place.values())
                        .flatMap(place -> Kind.available().map(kind -> new Lifecycle(registration, place, kind))))
                .toList();
    }

    Optional<Refusal> refusal(boolean oneInstance) {
        boolean isConstructor = place == Place.CONSTRUCTOR;
        Lifecycle inBeforeEach = new Lifecycle(registration, Place.BEFORE_EACH, kind);
        if (isConstructor && registration == Registration.INSTANCE_FIELD) {
            // JUnit reads the field after the constructor, so the extension cannot add advice.
            return Optional.of(new Refusal("No ParameterResolver registered", inBeforeEach));
        }
        if (place == Place.BEFORE_ALL && registration == Registration.INSTANCE_FIELD && !oneInstance) {
            return Optional.of(new Refusal("No ParameterResolver registered", inBeforeEach));
        }
        if (place == Place.BEFORE_ALL && registration == Registration.TWO_FIELDS && oneInstance) {
            return Optional.of(new Refusal("multiple competing ParameterResolvers", inBeforeEach));
        }
        if (place == Place.BEFORE_ALL || (isConstructor && oneInstance)) {
            return Optional.of(new Refusal("start the application in a @BeforeEach method", inBeforeEach));
        }
        if (registration == Registration.TWO_FIELDS) {
            return Optional.of(new Refusal("keep one field", new Lifecycle(Registration.STATIC_FIELD, place, kind)));
        }
        if (registration == Registration.FIELD_AND_NESTED_ANNOTATION) {
            return Optional.of(new Refusal(
                    "use only @QuorateTest", new Lifecycle(Registration.NESTED_WITH_ANNOTATION, place, kind)));
        }
        // A factory whose client comes after its tests has nothing to share.
        return kind == Kind.FACTORY && place != Place.AFTER_EACH
                ? Optional.of(
                        new Refusal("use a @ParameterizedTest", new Lifecycle(registration, place, Kind.PARAMETERIZED)))
                : Optional.empty();
    }

    int members() {
        return registration == Registration.NESTED_WITH_ANNOTATION ? 2 : 1;
    }

    String className() {
        return registration + "__" + place + "__" + kind;
    }

    /** Returns the source of the class, and of a subclass that can run beside it. */
    String source() {
        String field = "@RegisterExtension %s QuorateExtension %s = QuorateExtension.inMemory(1);";
        String fields = switch (registration) {
            case STATIC_FIELD, FIELD_AND_NESTED_ANNOTATION -> field.formatted("static", "one");
            case INSTANCE_FIELD -> field.formatted("", "one");
            case TWO_FIELDS -> field.formatted("static", "one") + field.formatted("", "other");
            default -> "";
        };
        String onTests = CONCURRENT
                + (kind == Kind.PARAMETERIZED_CLASS ? "@ParameterizedClass @ValueSource(ints = {1, 2}) " : "");
        String body = registration.isNested()
                ? (registration == Registration.NESTED ? "" : "@QuorateTest(members = 2) ") + onTests
                        + "@Nested class Inner { " + body("Inner") + " }"
                : body(className());
        return """
                import io.quorate.*;
                import io.quorate.embedded.*;
                import io.quorate.testing.junit.*;
                import java.util.*;
                import org.junit.jupiter.api.*;
                import org.junit.jupiter.api.extension.*;
                import org.junit.jupiter.api.parallel.*;
                import org.junit.jupiter.params.*;
                import org.junit.jupiter.params.provider.*;

                %1$s %2$s public class %3$s {
                    public static java.util.function.BiConsumer<Quorate, EmbeddedEnsemble> application;
                    %4$s
                    %5$s
                }

                %2$s class %3$sTwin extends %3$s { %6$s }
                """.formatted(
                        fields.isEmpty() ? "@QuorateTest(members = 1)" : "",
                        registration.isNested() ? CONCURRENT : onTests,
                        className(),
                        fields,
                        body,
                        place == Place.CONSTRUCTOR && !registration.isNested()
                                ? className() + "Twin(" + PARAMETERS + ") { super(client, ensemble); }"
                                : "");
    }

    private String body(String name) {
        String setUp = switch (place) {
            case CONSTRUCTOR -> "Runnable kept; " + name + "(" + PARAMETERS + ") { " + KEEP + " }";
            case BEFORE_ALL ->
                "static Runnable kept; @BeforeAll static void start(" + PARAMETERS + ") { " + KEEP + " }";
            case BEFORE_EACH -> "@BeforeEach void start(" + PARAMETERS + ") { " + USE + " }";
            case AFTER_EACH -> "@AfterEach void stop(" + PARAMETERS + ") { " + USE + " }";
            case TEST -> "";
        };
        String parameters = place == Place.TEST ? PARAMETERS : "";
        String work = switch (place) {
            case CONSTRUCTOR, BEFORE_ALL -> "kept.run();";
            case TEST -> USE;
            default -> "";
        };
        String rest = "(" + parameters + ") { " + work + " }";
        return setUp
                + CONCURRENT
                + switch (kind) {
                    case TEST -> "@Test void one" + rest + CONCURRENT + "@Test void other" + rest;
                    case REPEATED -> "@RepeatedTest(2) void test" + rest;
                    case PARAMETERIZED ->
                        "@ParameterizedTest @ValueSource(ints = {1, 2}) void test(int row"
                                + (parameters.isEmpty() ? "" : ", ") + rest.substring(1);
                    case FACTORY ->
                        "@TestFactory List<DynamicTest> tests(" + parameters
                                + ") { return Collections.nCopies(2, DynamicTest.dynamicTest(\"test\", () -> { " + work
                                + " })); }";
                    case PARAMETERIZED_CLASS -> "@Test void test" + rest + " @Parameter int row;";
                };
    }
}
