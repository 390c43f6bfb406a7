package suite;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Skips the tests that skipped.txt lists. JUnit finds this class through META-INF/services. */
public final class Skips implements ExecutionCondition {
    private record Rule(Pattern test, String reason) { }

    private final List<Rule> rules;

    public Skips() throws IOException {
        rules = Files.readAllLines(Path.of(System.getProperty("suite.skipped"))).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(line -> line.split("\\s+", 2))
            .map(parts -> new Rule(Pattern.compile(parts[0]), parts[1]))
            .toList();
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        if (context.getTestMethod().isEmpty()) return ConditionEvaluationResult.enabled("a class");
        String test = context.getRequiredTestClass().getSimpleName() + "." + context.getRequiredTestMethod().getName();
        return rules.stream().filter(rule -> rule.test.matcher(test).matches()).findFirst()
            .map(rule -> ConditionEvaluationResult.disabled(rule.reason))
            .orElse(ConditionEvaluationResult.enabled("not listed"));
    }
}
