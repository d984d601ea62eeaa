package io.quorate.architecture.testing;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static io.quorate.architecture.testing.ArchitectureRules.fullName;
import static io.quorate.architecture.testing.ArchitectureRules.isConstructor;
import static io.quorate.architecture.testing.ArchitectureRules.isOneOf;
import static io.quorate.architecture.testing.ArchitectureRules.parametersOf;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import java.util.Collection;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** The rule that no thread of Quorate inherits {@link InheritableThreadLocal} values. */
public final class ThreadRules {
    private static final String ISOLATED_THREAD = "io.quorate.spi.kit.IsolatedThread";

    /** Methods that start a thread, and whose signatures do not show it. */
    private static final Set<String> STARTERS = Set.of(
            "java.lang.Thread.ofVirtual",
            "java.lang.Thread.ofPlatform",
            "java.lang.Thread.startVirtualThread",
            "java.util.concurrent.CompletableFuture.orTimeout",
            "java.util.concurrent.CompletableFuture.completeOnTimeout");

    /** Calls that make a library start threads for which it accepts no factory. */
    private static final Set<String> LIBRARY_STARTERS = Set.of(
            "com.sun.net.httpserver.HttpServer.create",
            "com.sun.net.httpserver.HttpsServer.create",
            "java.net.http.HttpClient.newHttpClient",
            "java.net.http.HttpClient.newBuilder",
            "org.apache.curator.framework.CuratorFramework.start",
            "org.apache.zookeeper.ZooKeeper.<init>",
            "org.apache.zookeeper.admin.ZooKeeperAdmin.<init>");

    private ThreadRules() {}

    /**
     * Returns the rule that each thread is an {@code IsolatedThread}, or is started by one. Samples are a user's code.
     *
     * @param libraryStarters the classes that may make a library start threads, because they do so on such a thread
     */
    public static ArchRule threadsInheritNothing(Collection<String> libraryStarters) {
        return CompositeArchRule.of(noClasses()
                        .that(not(isOneOf(Set.of(ISOLATED_THREAD))))
                        .and()
                        .resideOutsideOfPackage("io.quorate.samples..")
                        .should()
                        .accessTargetWhere(describe("a thread may inherit values", ThreadRules::makesOrdinaryThreads)))
                .and(noClasses()
                        .that(not(isOneOf(libraryStarters)))
                        .and()
                        .resideOutsideOfPackage("io.quorate.samples..")
                        .should()
                        .accessTargetWhere(describe(
                                "a library starts threads", access -> LIBRARY_STARTERS.contains(fullName(access)))))
                .because("a thread would keep the values of the request that started it, such as a tenant:"
                        + " create an IsolatedThread, give each pool a factory of them,"
                        + " and let one make the call that starts a library's threads");
    }

    /** Checks the module in the working directory, for a module that has no {@link ArchitectureContract}. */
    public static void checkModule(String... libraryStarters) {
        threadsInheritNothing(Set.of(libraryStarters)).check(new ClassFileImporter().importPath("target/classes"));
    }

    private static boolean makesOrdinaryThreads(JavaAccess<?> access) {
        JavaClass owner = access.getTargetOwner();
        if (isConstructor(access) && owner.isAssignableTo(Thread.class)) {
            return !owner.isAssignableTo(ISOLATED_THREAD);
        }
        if (owner.getPackageName().startsWith("io.quorate")) {
            // The rule checks the code of that class itself.
            return false;
        }
        return STARTERS.contains(fullName(access))
                || isParallel(access)
                || (owner.getName().equals("reactor.core.scheduler.Schedulers")
                        && access.getName().startsWith("new"))
                || (createsSourceOfThreads(access) && !receivesItsThreads(access));
    }

    private static boolean isParallel(JavaAccess<?> access) {
        return access.getTargetOwner().getPackageName().startsWith("java.util")
                && access.getName().startsWith("parallel");
    }

    /** Returns whether a constructor, a static method or a builder returns an executor, a timer or a thread factory. */
    private static boolean createsSourceOfThreads(JavaAccess<?> access) {
        if (isConstructor(access)) {
            return isSourceOfThreads(access.getTargetOwner());
        }
        return access.getTarget() instanceof AccessTarget.CodeUnitAccessTarget target
                && isSourceOfThreads(target.getRawReturnType())
                && !target.getName().equals("directExecutor")
                && (target.getName().equals("build")
                        || target.resolveMember().stream()
                                .anyMatch(method -> method.getModifiers().contains(JavaModifier.STATIC)));
    }

    private static boolean isSourceOfThreads(JavaClass type) {
        return type.isAssignableTo(Executor.class)
                || type.isAssignableTo(ThreadFactory.class)
                || type.isAssignableTo(Timer.class);
    }

    private static boolean receivesItsThreads(JavaAccess<?> access) {
        return parametersOf(access).stream().anyMatch(ThreadRules::isSourceOfThreads);
    }
}
