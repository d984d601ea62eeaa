package io.quorate.spring.internal.transactions;

import java.io.Serializable;
import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Lets an {@link InterruptedException} leave a {@code @Transactional} method whose lease has ended. Spring would try to
 * commit, as after any checked exception. The refusal of that commit would replace the exception by an unchecked one,
 * which a batch logs and skips.
 *
 * <p>This advice runs just inside the one that begins the transaction. It is serializable because its proxy may be, as
 * in a web session. It has no serialized fields, and a deserialized copy does nothing.
 */
final class RollbackOnInterrupt implements MethodInterceptor, Serializable {

    private static final long serialVersionUID = 1L;

    private final transient @Nullable CommitCheck check;

    private final transient @Nullable TransactionAttributeSource attributes;

    private RollbackOnInterrupt(CommitCheck check, @Nullable TransactionAttributeSource attributes) {
        this.attributes = attributes;
        this.check = check;
    }

    /** Adds the advice to a proxy that begins transactions, once. */
    static void addTo(Advised proxy, CommitCheck check) {
        List<Advisor> advisors = List.of(proxy.getAdvisors());
        if (proxy.isFrozen() || advisors.stream().anyMatch(each -> each.getAdvice() instanceof RollbackOnInterrupt)) {
            return;
        }
        for (Advisor each : advisors) {
            if (each instanceof PointcutAdvisor transactional
                    && each.getAdvice() instanceof TransactionInterceptor begins) {
                proxy.addAdvisor(
                        proxy.indexOf(each) + 1,
                        new DefaultPointcutAdvisor(
                                transactional.getPointcut(),
                                new RollbackOnInterrupt(check, begins.getTransactionAttributeSource())));
            }
        }
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        try {
            return call.proceed();
        } catch (InterruptedException e) {
            if (check != null && commitsAfter(call, e)) {
                check.rollBackIfALeaseHasEnded();
            }
            throw e;
        }
    }

    /** If Spring rolls back by itself, as with {@code rollbackFor = Exception.class}, no commit is refused. */
    private boolean commitsAfter(MethodInvocation call, InterruptedException interrupt) {
        Object target = call.getThis();
        TransactionAttribute attribute = attributes == null
                ? null
                : attributes.getTransactionAttribute(
                        call.getMethod(), target == null ? null : AopUtils.getTargetClass(target));
        return attribute != null && !attribute.rollbackOn(interrupt);
    }
}
