package io.quorate.spring.internal.calls;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Calls a scheduled method within the observation that Spring has for {@code @Scheduled}. */
public record ObservedMethod(Object bean, Method method, BeanFactory beans) {

    /**
     * Calls the method through the bean's proxy. Wraps a checked exception in an {@link UndeclaredThrowableException}.
     */
    private void call(@Nullable Object[] arguments) {
        observe((invocable, observation) -> ReflectionUtils.invokeMethod(invocable, bean, arguments));
    }

    /** Calls the method in the job's run on this thread, and waits for an asynchronous result. */
    public void callAsJob(ThreadLeases current) {
        Object[] arguments = new Object[method.getParameterCount()];
        LeasedCalls.pass(current.leadership(), method, arguments);
        if (ResultKind.of(method) == ResultKind.BLOCKING) {
            call(arguments);
        } else {
            AsyncJobRun.call(this, arguments, current);
        }
    }

    /** Observes a call, which receives the method as the bean's proxy has it. */
    void observe(BiConsumer<Method, Observation> call) {
        Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
        ReflectionUtils.makeAccessible(invocable);
        ScheduledTaskObservationContext context = new ScheduledTaskObservationContext(bean, method);
        ObservationRegistry registry =
                beans.getBeanProvider(ObservationRegistry.class).getIfUnique(() -> ObservationRegistry.NOOP);
        Observation observation = ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION.observation(
                null, new DefaultScheduledTaskObservationConvention(), () -> context, registry);
        observation.observe(() -> {
            call.accept(invocable, observation);
            context.setComplete(true);
        });
    }

    @Override
    public String toString() {
        return ClassUtils.getQualifiedMethodName(method);
    }
}
