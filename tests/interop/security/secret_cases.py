"""Secrets stay secret, and survive a restart. These cases run last, so that the log has seen all others."""
from acls import allow
from bodies import BROKER_CONFIGS, LOGGER_CONFIGS, altering, describing
from brokers import Broker, sees
from cases import Cases, authentication_fails, same
from harness.members import Member
from quota_cases import throttle_ms_after

SECRET = "s3cr3t"  # is in all passwords of the settings, and of these cases
cases = Cases()


@cases.add
def secrets_are_not_described(broker: Broker) -> None:
    answer = broker.do("DescribeConfigs", **describing(BROKER_CONFIGS, "1"), IncludeSynonyms=True)
    assert SECRET not in repr(answer), "DescribeConfigs shows a password"
    configs = {config["Name"]: (config["Value"], config["IsSensitive"]) for config in answer["Results"][0]["Configs"]}
    for name in "listener.name.mutual.ssl.keystore.password", "listener.name.login.plain.sasl.jaas.config":
        same(configs.get(name), (None, True), name)


@cases.add
def restart_keeps_users_rules_and_quotas(broker: Broker) -> None:
    topic = broker.create_topic()
    broker.set_scram_password("judy", f"judy-{SECRET}")
    broker.add(allow("judy", "WRITE", "topic", topic.name))
    broker.set_quota({"user": "judy"}, "producer_byte_rate", 1000)
    acls = broker.acls()
    broker.restart()
    session = broker.connect().scram("judy", f"judy-{SECRET}")
    same((sees(session, topic.name), sees(session, "another")), (True, False))
    assert broker.acls() == acls, "the ACLs have changed"
    broker.wait_for_leader(topic)
    assert throttle_ms_after(session, topic, 20_000) > 0, "the quota is not applied"


@cases.add
def secrets_are_not_logged(broker: Broker) -> None:
    broker.do("IncrementalAlterConfigs", **altering(LOGGER_CONFIGS, "1", "root", "DEBUG"))
    broker.login("admin")
    with authentication_fails("a wrong password"):
        broker.connect().plain("admin", f"mistyped-{SECRET}")
    broker.do("IncrementalAlterConfigs", **altering(LOGGER_CONFIGS, "1", "root", "WARN"))
    assert SECRET not in Member(broker.cluster.directory, 1).output.read_text(errors="replace"), "the broker's log has a password"
