"""Client quotas. Rates are measured in a window of about ten seconds, so ten seconds' worth passes without throttling."""
import time

from acls import allow
from bodies import Topic, creating, fetching, producing
from brokers import Broker
from cases import Cases, at_least, between, same
from harness.waiting import until
from harness.wire import errors
from session import Session

cases = Cases()


def limited_user(broker: Broker, quota: str, value: float) -> tuple[str, Session, Topic]:
    user, session = broker.new_login()
    topic = broker.create_topic()
    broker.add(allow(user, "ALL", "topic", topic.name))
    broker.set_quota({"user": user}, quota, value)
    return user, session, topic


def throttle_ms_after(session: Session, topic: Topic, size: int) -> int:
    answer = session.ask("Produce", **producing(topic, value=bytes(size)))
    same(errors(answer), set())
    return answer["ThrottleTimeMs"]


@cases.add
def quota_answers_first_and_serves_other_users(broker: Broker) -> None:
    """The pause is much longer than a session waits for an answer."""
    _, session, topic = limited_user(broker, "producer_byte_rate", 100)
    between(throttle_ms_after(session, topic, 130_000), 1_000_000, 1_300_000, "ThrottleTimeMs")
    broker.do("Produce", **producing(topic))


@cases.add
def quota_pauses_the_connection(broker: Broker) -> None:
    """130 kB in ten seconds are 3,000 B/s too many, which costs three tenths of the window."""
    _, session, topic = limited_user(broker, "producer_byte_rate", 10_000)
    start = time.monotonic()
    pause_ms = throttle_ms_after(session, topic, 130_000)
    between(pause_ms, 2000, 3500, "ThrottleTimeMs")
    session.expect_service()
    at_least((time.monotonic() - start) * 1000, 0.9 * pause_ms, "milliseconds until the next answer")


@cases.add
def quota_throttled_fetch_is_empty(broker: Broker) -> None:
    _, session, topic = limited_user(broker, "consumer_byte_rate", 10_000)
    broker.do("Produce", **producing(topic, value=bytes(60_000)))
    first = session.ask("Fetch", **fetching(topic))
    second = session.ask("Fetch", **fetching(topic))
    same((first["ThrottleTimeMs"], bool(first["Responses"][0]["Partitions"][0]["Records"])), (0, True), "the first fetch")
    between(second["ThrottleTimeMs"], 1000, 2500, "ThrottleTimeMs of the second fetch")
    with_records = [partition for one in second["Responses"] for partition in one["Partitions"] if partition["Records"]]
    same(len(with_records), 0, "partitions with records in the second fetch")


@cases.add
def quota_the_most_specific_one_counts(broker: Broker) -> None:
    limited, _, topic = limited_user(broker, "producer_byte_rate", 1000)
    other = broker.new_user()
    broker.add(allow(other, "WRITE", "topic", topic.name))
    broker.set_quota({"user": limited, "client-id": "fast"}, "producer_byte_rate", 10_000_000)
    broker.set_quota({"client-id": "wide"}, "producer_byte_rate", 10_000_000)
    broker.set_quota({"client-id": "narrow"}, "producer_byte_rate", 1000)
    expectations = (limited, "fast", False), (limited, "wide", True), (other, "wide", False), (other, "narrow", True)
    for user, client_id, is_throttled in expectations:
        throttle_ms = throttle_ms_after(broker.login(user, client_id=client_id), topic, 20_000)
        same(throttle_ms > 0, is_throttled, f"whether {user} is throttled as {client_id}")


@cases.add
def quota_is_lifted(broker: Broker) -> None:
    user, session, topic = limited_user(broker, "producer_byte_rate", 1000)
    assert throttle_ms_after(session, topic, 12_000) > 0, "the user is not throttled"
    broker.set_quota({"user": user}, "producer_byte_rate", None)
    same(throttle_ms_after(session, topic, 100_000), 0, "ThrottleTimeMs")


@cases.add
def quota_of_request_time(broker: Broker) -> None:
    _, session, _ = limited_user(broker, "request_percentage", 0.001)
    throttle_ms = until("the user is throttled", lambda: session.ask("Metadata", Topics=None)["ThrottleTimeMs"], pause=0.01)
    between(throttle_ms, 1, 1000, "ThrottleTimeMs")


@cases.add
def quota_of_controller_mutations(broker: Broker) -> None:
    """The bucket holds eleven seconds' worth. One request may overdraw it, and the next is refused."""
    user, session, _ = limited_user(broker, "controller_mutation_rate", 1)
    broker.add(allow(user, "ALL", "topic", "mutation-", "prefixed"))
    second_session = broker.login(user)
    same(errors(session.ask("CreateTopics", **creating("mutation-1", partitions=20))), set())
    answer = second_session.ask("CreateTopics", **creating("mutation-2"))
    same(errors(answer), {"Topics=THROTTLING_QUOTA_EXCEEDED"})
    between(answer["ThrottleTimeMs"], 4000, 10_000, "ThrottleTimeMs")
