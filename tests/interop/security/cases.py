"""What a case is, and how it states its expectations."""
import contextlib
import functools
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from brokers import Broker
from session import Refused

Case = Callable[[Broker], None]


class Cases(dict[str, Case]):
    """By name, in the order in which they run."""

    def add(self, case: Case) -> Case:
        """A decorator. The case gets the name of the function, with dashes."""
        self[case.__name__.replace("_", "-")] = case
        return case

    def for_each(self, pattern: str, variants: Mapping[str, Any]) -> Callable[[Callable[[Any, Broker], None]], None]:
        """A decorator for a function that takes a variant first. The name of each variant replaces {} in the pattern."""
        def add(function: Callable[[Any, Broker], None]) -> None:
            self.update({pattern.format(name): functools.partial(function, variant) for name, variant in variants.items()})
        return add


def same(actual: object, expected: object, what: str = "the answer") -> None:
    assert actual == expected, f"{what}: {actual!r}, but Kafka has {expected!r}"


def between(actual: float, low: float, high: float, what: str) -> None:
    assert low <= actual <= high, f"{what}: {actual}, not between {low} and {high}"


def at_least(actual: float, low: float, what: str) -> None:
    """For durations, which have no upper bound on a busy machine."""
    assert actual >= low, f"{what}: {actual}, less than {low}"


class Caught:
    error: Any


@contextlib.contextmanager
def raises(*kinds: type[Exception], what: str) -> Iterator[Caught]:
    caught = Caught()
    try:
        yield caught
    except kinds as error:
        caught.error = error
    else:
        raise AssertionError(f"{what} was accepted")


@contextlib.contextmanager
def authentication_fails(what: str, message: str | None = None) -> Iterator[None]:
    with raises(Refused, what=what) as caught:
        yield
    same(caught.error.code, "SASL_AUTHENTICATION_FAILED", f"the error for {what}")
    if message:
        same(caught.error.detail, message, f"the message for {what}")
