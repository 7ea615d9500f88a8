#!/usr/bin/env python3
"""Measures the processor time and the peak memory of `labs copies` for a large class of Raft. It needs Linux.

Each submission is the reference solution with random statements inserted, from none to very many. That is a costly
class: most pairs share code, and most submissions get a page. The same size always gives the same class.
"""

import argparse
import os
import random
import subprocess
import sys
import tempfile
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
OPERANDS = ("term", "1", "log.Count", "next[peer]", "Last()", "(index + 1)", "Math.Min(a, b)")
OPERATORS = ("+", "-", "*", "/", "%", "&", "|", "^")


def statement(draw: random.Random) -> str:
    """Returns a statement of a random shape. The command compiles nothing, so its names needn't exist."""
    terms = (f" {draw.choice(OPERATORS)} {draw.choice(OPERANDS)}" for _ in range(draw.randrange(3)))
    return f"        x = {draw.choice(OPERANDS)}{''.join(terms)};\n"


def write_class(folder: Path, students: int) -> None:
    """Writes a folder for each student."""
    sources = sorted((REPOSITORY / "solutions-private/raft/src").glob("*.cs"))
    solution = {source.name: source.read_text().splitlines(keepends=True) for source in sources}
    for number in range(students):
        draw = random.Random(number)
        share = draw.random()
        target = folder / f"s{number:04}/raft/src"
        target.mkdir(parents=True)
        for name, lines in solution.items():
            edited = (one + statement(draw) if one.endswith(";\n") and draw.random() < share else one for one in lines)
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
