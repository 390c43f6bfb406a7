"""Writes the C++ file that holds the console's files, compressed.

    embed.py OUTPUT FILE...

It does not use #embed, because the compiler cache would not notice that an embedded file has changed.
"""
import gzip
import hashlib
import pathlib
import sys

TYPES = {".html": "text/html; charset=utf-8", ".js": "text/javascript; charset=utf-8",
         ".css": "text/css; charset=utf-8", ".svg": "image/svg+xml"}


def entry(file: pathlib.Path) -> str:
    content = file.read_bytes()
    packed = gzip.compress(content, mtime=0)
    path = "/" if file.name == "index.html" else f"/{file.name}"
    etag = hashlib.sha256(content).hexdigest()[:20]
    text = "".join(f"\\{byte:o}" for byte in packed)
    return f'    {{"{path}", "{TYPES[file.suffix]}", "\\"{etag}\\"", {{"{text}", {len(packed)}}}}},\n'


def main() -> None:
    entries = "".join(entry(pathlib.Path(name)) for name in sys.argv[2:])
    pathlib.Path(sys.argv[1]).write_text(
        '#include "tributary/web/console.h"\n\n'
        '#pragma GCC diagnostic ignored "-Woverlength-strings"\n\n'
        "std::span<const tributary::web::ConsoleFile> tributary::web::console_files() {\n"
        f"  static constexpr ConsoleFile kFiles[] = {{\n{entries}  }};\n"
        "  return kFiles;\n}\n")


if __name__ == "__main__":
    main()
