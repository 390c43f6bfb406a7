"""Jars from Maven Central. They stay in the user's cache."""
import os
import pathlib
import subprocess
import sys
import tempfile


def fetch_jars(folder: str, dependencies: list[tuple[str, str, str]]) -> pathlib.Path:
    jars = pathlib.Path(os.environ.get("XDG_CACHE_HOME", pathlib.Path.home() / ".cache")) / folder
    if not (jars / ".done").exists():
        wanted = "".join(f"<dependency><groupId>{group}</groupId><artifactId>{name}</artifactId><version>{version}</version></dependency>"
                         for group, name, version in dependencies)
        with tempfile.TemporaryDirectory() as work:
            pathlib.Path(work, "pom.xml").write_text(
                '<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion><groupId>peer</groupId>'
                f"<artifactId>peer</artifactId><version>1</version><dependencies>{wanted}</dependencies></project>")
            command = ["mvn", "-q", "-f", work, "dependency:copy-dependencies", f"-DoutputDirectory={jars}"]
            subprocess.run(command, check=True, stdout=sys.stderr)
        (jars / ".done").touch()
    return jars
