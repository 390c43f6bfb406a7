"""Every `tributary` command in the code of a page, whether a test can run it or not, must have subcommands and options that exist."""
import functools
import re
import subprocess
from collections.abc import Iterator

from harness import BIN

CODE = re.compile(r"^ *```(?P<info>[^\n]*)\n(?P<block>.*?)^ *```|`(?P<span>[^`]+)`", re.MULTILINE | re.DOTALL)
CALL = re.compile(r"(?:^ *(?:\$ )?|\| |&& |\$\(|; )(?:\w+=\S+ )*tributary ([^\n|;&#)]*)", re.MULTILINE)
QUOTED = re.compile(r"'[^'\n]*'|\"[^\"\n]*\"")


@functools.cache
def help_of(path: tuple[str, ...]) -> str | None:
    done = subprocess.run([BIN / "tributary", *path, "--help"], capture_output=True, text=True, check=False)
    return done.stdout if done.returncode == 0 and re.search(rf"Usage: +tributary {' '.join(path)}", done.stdout) else None


def faults_of_call(words: list[str]) -> Iterator[str]:
    path: tuple[str, ...] = ()
    for word in words:
        if not re.fullmatch(r"[a-z][a-z-]*", word) or not re.search(r"Usage:.*COMMAND", help_of(path) or ""):
            break
        path += (word,)
        if help_of(path) is None:
            yield f"there is no command 'tributary {' '.join(path)}'"
            return
    if not re.search(r"Usage:.*COMMAND", help_of(path) or ""):
        known = set(re.findall(r"--[a-z][\w-]*", f"{help_of(path)} {help_of(())}"))
        yield from (f"'tributary {' '.join(path)}' has no option {option}" for word in words
                    for option in re.findall(r"^\[?(--[a-z][\w-]*)", word) if option not in known)


def faults_of(page: str) -> Iterator[str]:
    for code in CODE.finditer(page):
        if not (code["info"] or "").startswith("console"):  # those are run
            text = code["block"].replace("\\\n", " ") if code["block"] else " ".join((code["span"] or "").split())
            for call in CALL.findall(QUOTED.sub("TEXT", text)):
                yield from faults_of_call(call.split())
