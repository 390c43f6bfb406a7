"""Checks the archives of a platform, and counts the records in its hourly files and in the centre's table."""
import re

import duckdb
from harness import lake
from harness.bids import Counts
from harness.local_site import CENTRE, Site
from harness.nodes import eventually

# What DuckDB takes from a row of the hourly files: the region, and the number of a winning bid whose fields are as they were sent.
AVRO_BID = """value.region AS region, CASE WHEN value.event = 'win' AND value.price * 1000 = value.number % 9000 AND value.slot.width = 300
    AND value.currency IS NOT DISTINCT FROM CASE WHEN value.number // 10 % 2 = 1 THEN 'EUR' END THEN value.number END AS win"""
JSON_BID = r"""regexp_extract(decode(value), '"region":(\d+)', 1)::INT AS region,
    nullif(regexp_extract(decode(value), '"number":(\d+),"event":"win"', 1), '') AS win"""  # of bidders.py


def wait_for_archives(site: Site, patience: float) -> None:
    for name in (*site.regions, CENTRE):
        def is_archived(name: str = name) -> bool:
            return [topic["lag"] for topic in site.ask(name, "archive", "status")["topics"] if topic["topic"] == "bids"] == [0]
        eventually(f"the archive has all bids of {name}", is_archived, patience)
        site.ask(name, "archive", "verify")


def rows_in_hourly_files(site: Site, columns: str) -> list[tuple[int, int]]:
    """For each region the rows, and the different winning bids among them, as DuckDB reads them."""
    folder = site.directory / "hourly"
    folder.mkdir(exist_ok=True)
    keys = site.bucket.keys("/bids/dt=", ".parquet")
    assert keys, "there is no hourly file"
    for key in keys:
        if not (file := folder / re.sub(r"[/=]", "-", key)).exists():
            file.write_bytes(site.bucket.objects[key])
    return duckdb.execute(f"""SELECT count(*), count(DISTINCT win) FROM (SELECT {columns} FROM read_parquet(?, union_by_name = true))
                              GROUP BY region ORDER BY region""", [f"{folder}/*"]).fetchall()


def count_files(site: Site, counts: Counts, columns: str, patience: float) -> list[int]:
    def complete() -> list[int]:
        found, expected = rows_in_hourly_files(site, columns), [(one["won"], one["won"]) for one in counts["regions"]]
        assert found == expected, f"rows and different bids: {found}, not {expected}"
        return [rows for rows, _ in found]
    return eventually("the hourly files have each winning bid once", complete, patience)


def count_table(site: Site, counts: Counts, patience: float) -> list[int]:
    """Asks the centre's catalog, with TLS and a login."""
    store = site.description["archive"]["s3"]["endpoint"].removeprefix("http://")
    connection = lake.attach_duckdb(site.addresses(CENTRE, site.ports.admin)[0], store,
                                    f"admin:{site.secret(CENTRE, 'admin-password').read_text()}", site.secret(CENTRE, "truststore"))

    def complete() -> list[int]:
        found = connection.execute(f"""SELECT count(*), count(DISTINCT win) FROM (SELECT {AVRO_BID} FROM lake.topics.bids)
                                       GROUP BY region ORDER BY region""").fetchall()
        expected = [(one["won"], one["won"]) for one in counts["regions"]]
        assert found == expected, f"rows and different bids: {found}, not {expected}"
        return [rows for rows, _ in found]
    return eventually("the table has each winning bid once", complete, patience)
