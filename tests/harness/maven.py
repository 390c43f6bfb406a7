"""Jars from Maven Central. They stay in the user's cache."""
import pathlib
import subprocess
import sys
import tempfile
from collections.abc import Sequence

from harness.libraries import CACHE, locked


def dependency(coordinates: Sequence[str]) -> str:
    tags = zip(("groupId", "artifactId", "version", "classifier"), coordinates, strict=False)
    return "<dependency>" + "".join(f"<{tag}>{value}</{tag}>" for tag, value in tags) + "</dependency>"


def fetch_jars(folder: str, dependencies: Sequence[Sequence[str]]) -> pathlib.Path:
    """A dependency is a group, a name, a version and optionally a classifier."""
    jars = CACHE / folder
    with locked(jars):
        if not (jars / ".done").exists():
            with tempfile.TemporaryDirectory() as work:
                pathlib.Path(work, "pom.xml").write_text(
                    '<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion><groupId>peer</groupId>'
                    "<artifactId>peer</artifactId><version>1</version>"
                    f"<dependencies>{''.join(map(dependency, dependencies))}</dependencies></project>")
                command = ["mvn", "-q", "-f", work, "dependency:copy-dependencies", f"-DoutputDirectory={jars}"]
                subprocess.run(command, check=True, stdout=sys.stderr)
            (jars / ".done").touch()
    return jars
