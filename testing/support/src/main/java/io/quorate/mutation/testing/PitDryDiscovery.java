package io.quorate.mutation.testing;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Skips the code of tests while PIT only wants to list them.
 *
 * <p>PIT's plugin for JUnit lists the tests of a class by running them. It does so in every JVM that tests mutants:
 * once for each mutated class, and again after each endless loop. That takes longer than testing the mutants. The first
 * run, which measures coverage, and the runs on mutants are not affected.
 *
 * <p>Only the profile {@code mutate} lets JUnit detect this extension.
 */
public final class PitDryDiscovery implements InvocationInterceptor {

    private static final Set<String> CALLERS =
            Set.of("org.pitest.mutationtest.execute.MutationTestMinion", "org.pitest.junit5.JUnit5TestUnitFinder");

    /** For JUnit. */
    public PitDryDiscovery() {}

    @Override
    public void interceptBeforeEachMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        runUnlessListing(invocation);
    }

    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        runUnlessListing(invocation);
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        runUnlessListing(invocation);
    }

    @Override
    public void interceptAfterEachMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        runUnlessListing(invocation);
    }

    private static void runUnlessListing(Invocation<@Nullable Void> invocation) throws Throwable {
        Set<String> callers = StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName).collect(Collectors.toSet()));
        if (callers.containsAll(CALLERS)) {
            invocation.skip();
        } else {
            invocation.proceed();
        }
    }
}
