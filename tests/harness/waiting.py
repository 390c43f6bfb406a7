"""Waiting for conditions, with a bound."""
import time

PAUSE = 0.05  # between two looks at a condition


class Failure(Exception):
    """What was to happen did not; the text says what."""


def now_ms():
    """The clock of the history: the JVM's System.nanoTime reads the same one."""
    return time.monotonic_ns() // 1_000_000


def until(what, seconds, condition):
    """Waits until condition() is true and returns how many seconds that took."""
    begin = time.monotonic()
    while not condition():
        if time.monotonic() - begin > seconds:
            raise Failure(f"not within {seconds} s: {what}")
        time.sleep(PAUSE)
    return time.monotonic() - begin


def hold(seconds, condition=lambda: True, what="the fault holds"):
    """Lets a fault last: for that long, condition() must stay true."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        if not condition():
            raise Failure(f"not any more: {what}")
        time.sleep(PAUSE)
