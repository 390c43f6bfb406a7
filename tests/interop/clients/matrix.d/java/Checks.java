import java.util.Objects;
import java.util.concurrent.Callable;

/** Steps, assertions and waits. */
final class Checks {
  private static final int PATIENCE_SECONDS = 60;

  interface Body {
    void run() throws Exception;
  }

  /** Prints the result. The steps after a failed one may still pass. */
  static void step(String name, Body body) {
    try {
      body.run();
      System.out.println("PASS " + name);
    } catch (Throwable error) {
      System.out.println("FAIL " + name + " " + error.toString().replace('\n', ' '));
      error.printStackTrace();
    }
  }

  static void expect(boolean condition, String what) {
    if (!condition) {
      throw new AssertionError("expected that " + what);
    }
  }

  static void equal(Object expected, Object actual, String what) {
    if (!Objects.equals(expected, actual)) {
      throw new AssertionError(what + ": expected " + expected + ", got " + actual);
    }
  }

  static void until(String what, Callable<Boolean> done) throws Exception {
    long deadline = System.currentTimeMillis() + PATIENCE_SECONDS * 1000L;
    while (!done.call()) {
      if (System.currentTimeMillis() > deadline) {
        throw new AssertionError("not within " + PATIENCE_SECONDS + " s: " + what);
      }
      Thread.sleep(5);
    }
  }
}
