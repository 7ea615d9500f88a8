#!/usr/bin/env python3
"""Measures the processor time and the peak memory of `labs copies` for a large class of Raft. It needs Linux.

Each submission is the reference solution with random statements inserted, from none to very many. That is a costly
class: most pairs share code, and most submissions get a page. The same size always gives the same class.
"""

import argparse
import os
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
OPERANDS = ("one", "1", "some.Count", "some[one]", "Other()", "(one + 1)", "Math.Min(one, one)")
OPERATORS = ("+", "-", "*", "/", "%", "&", "|", "^")
# Declares the names in the inserted statements.
PADDING = """global using static Padding;

static class Padding
{
    public static int one = 1;
    public static List<int> some = [1, 1];
    public static int Other() => 1;
}
"""
# The line before a brace that opens a block of statements, and not a type, a switch or an initializer.
BLOCK_HEAD = re.compile(r"(?!.*\b(class|record|struct|switch|new)\b).*(\)|=>|\b(else|try|finally|do))$")


def statement(draw: random.Random) -> str:
    """Returns a statement of a random shape."""
    terms = (f" {draw.choice(OPERATORS)} {draw.choice(OPERANDS)}" for _ in range(draw.randrange(3)))
    return f"        one = {draw.choice(OPERANDS)}{''.join(terms)};\n"


def gaps(lines: list[str]) -> set[int]:
    """Returns the numbers of the lines after which another statement may stand. The code must have each brace on a line of its own."""
    found = set()
    in_block = [False]
    for number, line in enumerate(map(str.strip, lines)):
        if line == "{":
            in_block.append(BLOCK_HEAD.match(lines[number - 1].strip()) is not None)
        elif line.startswith("}"):
            in_block.pop()
        elif in_block[-1] and line.endswith(";") and "//" not in line and not lines[number + 1].strip().startswith("else"):
            found.add(number)
    return found


def write_class(folder: Path, students: int) -> None:
    """Writes a folder for each student."""
    sources = sorted((REPOSITORY / "solutions-private/raft/src").glob("*.cs"))
    solution = {source.name: source.read_text().splitlines(keepends=True) for source in sources}
    places = {name: gaps(lines) for name, lines in solution.items()}
    for number in range(students):
        draw = random.Random(number)
        share = draw.random()
        target = folder / f"s{number:04}/raft/src"
        target.mkdir(parents=True)
        (target / "Padding.cs").write_text(PADDING)
        for name, lines in solution.items():
            edited = (one + statement(draw) if at in places[name] and draw.random() < share else one for at, one in enumerate(lines))
            (target / name).write_text("".join(edited))


def measure(clone: Path, students: Path, pages: Path) -> str:
    """Runs the command of a clone, and returns a line with its costs."""
    # This builds the grader if necessary, which must not be measured.
    subprocess.run([clone / "lab", "--version"], cwd=clone, stdout=subprocess.DEVNULL, check=True)
    command: list[str | Path] = [clone / "lab", "copies", "raft", students, "--out", pages]
    with subprocess.Popen(command, cwd=clone, stdout=subprocess.DEVNULL) as process:
        _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit(f"labs copies failed in {clone}; its message is above.")
    listed = len(list(pages.glob("pair-*.html")))
    return f"{usage.ru_utime + usage.ru_stime:7.1f} s{usage.ru_maxrss / 1024:7.0f} MB{listed:7} pairs listed  {clone}"


def main() -> None:
    """Measures each clone that the command line names."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("clones", nargs="*", type=Path, metavar="CLONE", help="clones of Labs (default: this one)")
    parser.add_argument("--students", type=int, default=3000, help="the size of the class (default: 3000)")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="labs-copies-") as work:
        write_class(Path(work, "class"), options.students)
        for number, clone in enumerate(options.clones or [REPOSITORY]):
            print(measure(clone.resolve(), Path(work, "class"), Path(work, f"pages-{number}")), flush=True)


if __name__ == "__main__":
    main()
