"""Searches packages and handouts for solutions, mutants and paths of the build: secrets.py CLONE FOLDER..."""

import io
import re
import sys
import zipfile
from collections.abc import Iterator
from pathlib import Path

# A skeleton and its solution share declarations and a few statements.
SHARED_MAX = 8
STATEMENT_MIN = 30


def contents(folder: Path) -> Iterator[tuple[str, bytes]]:
    """Yield the name and content of each file, and of each file in a package."""
    for path in sorted(folder.rglob("*")):
        if path.name.endswith((".nupkg", ".nupkg.1")):
            # A handout has the tool's package in pieces.
            pieces = sorted(path.parent.glob(f"{path.stem}.?")) if path.suffix == ".1" else [path]
            with zipfile.ZipFile(io.BytesIO(b"".join(piece.read_bytes() for piece in pieces))) as package:
                yield from ((f"{path}/{name}", package.read(name)) for name in package.namelist())
        elif path.is_file() and not path.stem.endswith(".nupkg"):
            yield str(path), path.read_bytes()


def statements(content: bytes) -> set[bytes]:
    """Return the long statements in a file."""
    lines = (line.strip() for line in content.splitlines())
    return {line for line in lines if len(line) >= STATEMENT_MIN and line.endswith(b";")}


def main(clone: Path, folders: list[Path]) -> int:
    """Print what was found, and return the exit status."""
    (solutions,) = clone.glob("solutions-*")
    sources = [path for path in solutions.glob("*/src/**/*.cs") if not {"bin", "obj"} & set(path.relative_to(solutions).parts)]
    secret = set().union(*(statements(path.read_bytes()) for path in sources))
    assemblies = {f"{project.stem}.dll" for project in solutions.glob("*/src/*.csproj")}
    mutants = {path.stem.encode() for path in solutions.rglob("*.mutant")}
    places = [solutions.name, f"{clone}/", str(Path.home() / ".nuget")]
    in_symbols = b"".join(bytes([len(part.encode())]) + part.encode() for part in clone.parts[1:])
    found = []
    count = 0
    for name, content in (file for folder in folders for file in contents(folder)):
        count += 1
        if Path(name).name in assemblies or Path(name).suffix in {".mutant", ".variant", ".attack"}:
            found.append(f"{name} is a solution or a mutant")
        if len(statements(content) & secret) > SHARED_MAX:
            found.append(f"{name} contains statements of a solution")
        # Assemblies store texts in UTF-16, and symbols store each part of a path separately.
        text = content.replace(b"\0", b"")
        found += [f"{name} contains {place}" for place in places if place.encode() in text]
        if name.endswith(".pdb") and in_symbols in content:
            found.append(f"{name} contains {clone}")
        found += [f"{name} names the mutant {word.decode()}" for word in mutants & set(re.findall(rb"[a-z0-9-]{6,}", text))]
    if not (count and secret and assemblies and mutants):
        found.append("there is nothing to search, or nothing to search for")
    print("\n".join(found) or f"{count} files contain nothing secret.")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), [Path(folder) for folder in sys.argv[2:]]))
