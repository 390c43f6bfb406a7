"""Waits for conditions, with a bound."""
import time
from collections.abc import Callable
from typing import TypeVar

PATIENCE = 60.0
T = TypeVar("T")


class Failure(AssertionError):
    """What was to happen did not; the text says what."""


def until(what: str, look: Callable[[], T | None], patience: float = PATIENCE, pause: float = 0.1,
          not_yet: tuple[type[Exception], ...] = ()) -> T:
    """Returns the first true result of look(). An exception of look() ends the wait, unless its type is in `not_yet`."""
    end, last = time.monotonic() + patience, ""
    while True:
        try:
            if result := look():
                return result
        except not_yet as error:
            last = f" (last: {error})"
        if time.monotonic() > end:
            raise Failure(f"not within {patience:g} s: {what}{last}")
        time.sleep(pause)


def eventually(what: str, look: Callable[[], T | None], patience: float = PATIENCE) -> T:
    """Like until(), for a look() whose assertions may fail at first."""
    return until(what, look, patience, 0.2, (AssertionError,))


def throughout(what: str, look: Callable[[], object], seconds: float, pause: float = 0.2) -> None:
    """look() must stay true for that long."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        if not look():
            raise Failure(f"not any more: {what}")
        time.sleep(pause)
