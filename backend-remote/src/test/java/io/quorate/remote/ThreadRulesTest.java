package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.sun.net.httpserver.HttpServer;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorate.architecture.testing.ThreadRules;
import io.quorate.spi.kit.IsolatedThread;
import io.quorate.support.Gate;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.curator.utils.ThreadUtils;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;

/** The rule finds each way to make an ordinary thread. This module has the libraries that offer such ways. */
@Gate
class ThreadRulesTest {

    @Test
    void findsEachWayToInheritValues() {
        JavaClasses classes = new ClassFileImporter().importClasses(Inheriting.class, OrdinaryThread.class);
        JavaClass inheriting = classes.get(Inheriting.class);

        String report = String.join("\n", violations(classes));

        assertThat(report).contains("OrdinaryThread.<init>()> calls constructor <java.lang.Thread.<init>");
        assertThat(inheriting.getMethods())
                .extracting(JavaMethod::getFullName)
                .isNotEmpty()
                .allSatisfy(method -> assertThat(report).contains(method));
    }

    @Test
    void acceptsIsolatedThreadsAndTheirPools() {
        assertThat(violations(new ClassFileImporter().importClasses(Isolated.class)))
                .isEmpty();
    }

    private static List<String> violations(JavaClasses classes) {
        return ThreadRules.threadsInheritNothing(Set.of())
                .evaluate(classes)
                .getFailureReport()
                .getDetails();
    }

    static final class OrdinaryThread extends Thread {}

    /** Each method breaks the rule. */
    interface Inheriting {
        default Object constructor() {
            return new Thread(() -> {});
        }

        default ThreadFactory constructorReference() {
            return Thread::new;
        }

        default Object subclass() {
            return new OrdinaryThread();
        }

        default Object pool() {
            return new ScheduledThreadPoolExecutor(1);
        }

        default Object poolOfExecutors() {
            return Executors.newCachedThreadPool();
        }

        default Object defaultFactory() {
            return Executors.defaultThreadFactory();
        }

        default Object forkJoinPool() {
            return new ForkJoinPool();
        }

        default Object commonPool() {
            return ForkJoinPool.commonPool();
        }

        default Object parallelStream() {
            return List.of().parallelStream().toList();
        }

        default Object timer() {
            return new Timer();
        }

        default Object timeout() {
            return CompletableFuture.completedFuture(1).orTimeout(1, TimeUnit.SECONDS);
        }

        default Object guavaBuilder() {
            return new ThreadFactoryBuilder().build();
        }

        default Object guavaFactory() {
            return MoreExecutors.platformThreadFactory();
        }

        default Object curatorFactory() {
            return ThreadUtils.newThreadFactory("name");
        }

        default Object curatorPool() {
            return ThreadUtils.newSingleThreadExecutor("name");
        }

        default Object zooKeeper() throws IOException {
            return new ZooKeeper("", 1, event -> {});
        }

        default Object httpServer() throws IOException {
            return HttpServer.create();
        }
    }

    interface Isolated {
        default Object pools() {
            ThreadFactory factory = task -> new IsolatedThread(task, "name");
            return List.of(Executors.newCachedThreadPool(factory), new ScheduledThreadPoolExecutor(1, factory));
        }
    }
}
