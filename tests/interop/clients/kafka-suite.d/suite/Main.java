package suite;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.opentest4j.TestAbortedException;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Main TEST_JAR CLASSES METHODS runs the jar's integration tests whose names match the two regular expressions. For each test, it prints
 * a line with the state, the name and the reason, separated by tabs. What the tests print goes to standard error.
 */
public final class Main implements TestExecutionListener {
    /** The reason for skipping a variant of a test that would repeat another one. It is not reported. */
    public static final String DUPLICATE = "runs on the same cluster in another variant";

    private static final String STREAMS_TESTS = "org.apache.kafka.streams.integration.";
    private static final Set<String> CLUSTER_ANNOTATIONS = Set.of("ClusterTest", "ClusterTests", "ClusterTemplate");

    private final PrintStream results;
    private final PrintStream failures;

    private Main(PrintStream results, PrintStream failures) {
        this.results = results;
        this.failures = failures;
    }

    public static void main(String[] args) throws IOException {
        Main listener = new Main(System.out, new PrintStream(Path.of(System.getProperty("suite.logs"), "failures.txt").toFile()));
        System.setOut(System.err);
        Pattern classes = Pattern.compile(args[1]);
        Pattern methods = Pattern.compile(args[2]);
        PostDiscoveryFilter wanted = test -> {
            if (!(test.getSource().orElse(null) instanceof MethodSource source)) return FilterResult.included("a container");
            return FilterResult.includedIf(classes.matcher(source.getJavaClass().getSimpleName()).matches()
                && methods.matcher(source.getMethodName()).matches() && usesCluster(source));
        };
        LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
            .selectors(DiscoverySelectors.selectClasspathRoots(Set.of(Path.of(args[0]))))
            .filters(ClassNameFilter.includeClassNamePatterns(".*Test"), wanted)
            .build(), listener);
        System.exit(0); // a failed test may have left clients open, whose threads would keep the JVM alive
    }

    /** The jars also contain unit tests, which say nothing about a broker. */
    private static boolean usesCluster(MethodSource source) {
        return source.getClassName().startsWith(STREAMS_TESTS) || Arrays.stream(source.getJavaMethod().getAnnotations())
            .anyMatch(annotation -> CLUSTER_ANNOTATIONS.contains(annotation.annotationType().getSimpleName()));
    }

    /** "CLASS METHOD", followed by "[VARIANT]" if the test has variants. */
    private static String nameOf(TestIdentifier test) {
        Object source = test.getSource().orElse(null);
        if (source instanceof ClassSource owner) return owner.getJavaClass().getSimpleName() + " *";
        if (!(source instanceof MethodSource method)) return test.getDisplayName();
        String name = method.getJavaClass().getSimpleName() + " " + method.getMethodName();
        String shown = test.getDisplayName().replaceAll("\\s+", " ");
        String quoted = Pattern.quote(method.getMethodName());
        if (shown.matches(quoted + "(\\(.*\\))?")) return name;
        return name + "[" + shown.replace(method.getMethodName() + " ", "").replaceFirst("^" + quoted + "[.(]?", "") + "]";
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        print("SKIP", test, reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Throwable cause = result.getThrowable().orElse(null);
        if (cause == null) {
            if (test.isTest()) print("PASS", test, "");
        } else if (!(cause instanceof TestAbortedException)) {
            print("FAIL", test, cause.toString());
            failures.println("==== " + nameOf(test));
            cause.printStackTrace(failures);
        } else if (!DUPLICATE.equals(cause.getMessage())) {
            print("SKIP", test, String.valueOf(cause.getMessage()));
        }
    }

    private void print(String state, TestIdentifier test, String reason) {
        results.println(state + "\t" + nameOf(test) + "\t" + reason.replaceAll("\\s+", " "));
    }
}
