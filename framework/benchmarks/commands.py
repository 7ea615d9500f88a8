#!/usr/bin/env python3
"""Compares the time of everyday commands at two commits. It needs Linux, and should have a quiet machine.

The commits take turns, each in a clone of its own. The processor time includes all processes that a command
starts, also the build servers that outlive it. Packages that are not in NuGet's cache yet add to the first round.
"""

import argparse
import contextlib
import ctypes
import functools
import hashlib
import itertools
import json
import os
import re
import resource
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
RELEASE = "779411aa"
SET_CHILD_SUBREAPER = 36
LAB = "kv-server"
SCENARIO = "A_put_needs_the_right_version"
GRADE = ["./lab", "grade", LAB, "--part", "A", "--trials", "1"]
EDITS = 5
STUDENTS = 8
LABS = sorted(path.parent.name for path in REPOSITORY.glob("labs/*/lab.json"))
MUTANT_LABS = ("kv-server", "paxos", "raft")
GENERATED_LABS = ("raft", "kv-raft")
PLAIN_FILES = {
    "Plain.slnx": '<Solution><Project Path="src/Code.csproj" /><Project Path="tests/Tests.csproj" /></Solution>',
    "Directory.Build.props": """<Project><PropertyGroup>
        <TargetFramework>net10.0</TargetFramework><NuGetAudit>false</NuGetAudit>
        </PropertyGroup></Project>""",
    "src/Code.csproj": '<Project Sdk="Microsoft.NET.Sdk" />',
    "src/Code.cs": "public static class Code { public static int One() => 1; }\n",
    "tests/Tests.csproj": """<Project Sdk="Microsoft.NET.Sdk"><ItemGroup>
        <ProjectReference Include="../src/Code.csproj" />
        <PackageReference Include="Microsoft.NET.Test.Sdk;NUnit;NUnit3TestAdapter;NUnit.Analyzers" />
        </ItemGroup></Project>""",
    "tests/Tests.cs": "using NUnit.Framework;\n"
    f"public class Tests {{ [Test] public void {SCENARIO}() => Assert.That(Code.One(), Is.EqualTo(1)); }}",
}
# The caller's tuning of the runtime would hide that of the commands.
TUNING = ("DOTNET_Tiered", "DOTNET_TC_", "DOTNET_gc", "DOTNET_GC", "DOTNET_EnableWriteXorExecute", "LABS_")


@dataclass(frozen=True)
class Cost:
    """The times of a command, in seconds."""

    processor: float
    elapsed: float


def median(costs: list[Cost]) -> Cost:
    """Returns the median of each time."""
    return Cost(statistics.median(cost.processor for cost in costs), statistics.median(cost.elapsed for cost in costs))


@dataclass(frozen=True)
class Sample:
    """The mutants to grade, and whether to stop each grade at its first failure."""

    size: int
    seed: str
    stops: bool

    def draw(self, clone: Path) -> list[tuple[str, str]]:
        """Returns labs and mutants. The labs take turns, and a smaller sample is the start of a larger one."""
        banks = []
        for lab in MUTANT_LABS:
            names = [path.stem for path in (clone / "solutions-private" / lab / "mutants").glob("*.mutant")]
            names.sort(key=lambda name: hashlib.sha256(f"{self.seed} {name}".encode()).digest())
            banks.append([(lab, name) for name in names])
        return [mutant for turn in zip(*banks, strict=False) for mutant in turn][: self.size]


def descendants() -> dict[int, float]:
    """Returns the processor time of each process below this one, with that of its ended children."""
    children: dict[int, list[tuple[int, float]]] = {}
    for path in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            fields = path.read_text(errors="replace").rpartition(")")[2].split()
            seconds = sum(int(ticks) for ticks in fields[11:15]) / os.sysconf("SC_CLK_TCK")
            children.setdefault(int(fields[1]), []).append((int(path.parent.name), seconds))
    found = list(children.get(os.getpid(), []))
    for process, _ in found:
        found.extend(children.get(process, []))
    return dict(found)


def processor_time() -> float:
    """Returns the time of all processes that this one has started, directly or not."""
    ended = resource.getrusage(resource.RUSAGE_CHILDREN)
    return ended.ru_utime + ended.ru_stime + sum(descendants().values())


def end_servers() -> None:
    """Ends the processes that earlier commands have left behind."""
    while processes := descendants():
        for process in processes:
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, signal.SIGKILL)
        with contextlib.suppress(ChildProcessError):
            os.wait()


class Side:
    """One of the two commits, with its folders."""

    def __init__(self, commit: str, folder: Path, sample: Sample) -> None:
        self.commit = commit
        self.sample = sample
        self.points: dict[str, str] = {}
        self.folder = folder
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith(TUNING)}
        # Build servers that somebody else has started would not be counted.
        own = uuid.uuid4().hex
        self.environment |= {"SharedCompilationId": own, "MSBUILDNODEHANDSHAKESALT": own}
        self.environment["LABS_CACHE"] = str(folder / "cache")
        folder.mkdir()

    def run(self, folder: Path, command: list[str], expected: int = 0) -> Cost:
        """Runs a command that must end with the expected status."""
        log = self.folder / "output.txt"
        before, start = processor_time(), time.monotonic()
        with log.open("w") as output:
            status = subprocess.call(
                command, cwd=folder, env=self.environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output
            )
        if status != expected:
            end = log.read_text(errors="replace")[-4000:]
            sys.exit(f"{end}\n{' '.join(command)} ended with {status} at {self.commit}; its last lines are above.")
        return Cost(processor_time() - before, time.monotonic() - start)

    def fresh_clone(self) -> Path:
        """Returns a clone in which nothing was built."""
        clone = self.folder / "clone"
        for old in (clone, self.folder / "cache"):
            shutil.rmtree(old, ignore_errors=True)
        self.run(self.folder, ["git", "clone", "--quiet", "--no-checkout", str(REPOSITORY), str(clone)])
        self.run(clone, ["git", "checkout", "--quiet", self.commit])
        return clone

    def fresh_handout(self) -> Path:
        """Returns a handout in which one lab is solved, and nothing was run."""
        original, handout = self.folder / "original", self.folder / "handout"
        if not original.exists():
            clone = self.fresh_clone()
            self.run(clone, ["./lab", "handout", str(original)])
            for source in (clone / "solutions-private" / LAB / "src").glob("*.cs"):
                shutil.copy(source, original / "labs" / LAB / "src")
            end_servers()
        shutil.rmtree(handout, ignore_errors=True)
        shutil.copytree(original, handout)
        return handout

    def edited_handout(self) -> Path:
        """Returns a handout that was graded, and then edited."""
        handout = self.fresh_handout()
        self.run(handout, GRADE)
        edit(handout)
        return handout


def edit(root: Path, sources: str = f"labs/{LAB}/src") -> None:
    """Makes a change to the solved lab that no cache has seen."""
    with min((root / sources).glob("*.cs")).open("a") as source:
        source.write(f"// {uuid.uuid4()}\n")


def replay(side: Side) -> Cost:
    """Replays one trial after a grade."""
    handout = side.edited_handout()
    side.run(handout, GRADE)
    return side.run(handout, ["./lab", "replay", LAB, "--scenario", SCENARIO, "--seed", "0x1"])


def watch(side: Side) -> Cost:
    """Saves a file while watch is idle, and waits for the result of the first trials. Returns the median of several edits."""
    handout = side.fresh_handout()
    command = ["./lab", "watch", LAB, "--part", "A"]
    process = subprocess.Popen(
        command, cwd=handout, env=side.environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True
    )

    def wait_for(text: str) -> None:
        for line in process.stdout or []:
            if line.startswith(text):
                return
            if line.startswith("Save a file"):
                break
        sys.exit(f"{' '.join(command)} did not print '{text}' at {side.commit}.")

    costs = []
    for _ in range(EDITS):
        wait_for("Each scenario passes")
        wait_for("Save a file")
        before, start = processor_time(), time.monotonic()
        edit(handout)
        wait_for("One trial of each scenario passes")
        costs.append(Cost(processor_time() - before, time.monotonic() - start))
    return median(costs)


def grade_mutant(side: Side, handout: Path, lab: str, name: str) -> Cost:
    """Returns the times until a grade shows a failure, or until its end if it shows none. Records its points."""
    before, start = processor_time(), time.monotonic()
    first = None
    command = ["./lab", "grade", lab]
    with subprocess.Popen(
        command, cwd=handout, env=side.environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True
    ) as process:
        for line in process.stdout or []:
            points = re.match(rf"{lab}, .*: (\d+ of \d+) points", line)
            if points:
                side.points[f"{lab}/{name}"] = points[1]
            if first is None and line.startswith(("First failure", "Start here")):
                first = Cost(processor_time() - before, time.monotonic() - start)
            if side.sample.stops and line.startswith("First failure"):
                process.terminate()
    if process.returncode not in (0, 1, 130):
        sys.exit(f"The grade of {lab}/{name} ended with {process.returncode} at {side.commit}.")
    return first or Cost(processor_time() - before, time.monotonic() - start)


def plant(side: Side, handout: Path, lab: str, name: str) -> None:
    """Makes a mutant the student's own work."""
    written = side.folder / "mutant"
    shutil.rmtree(written, ignore_errors=True)
    side.run(side.folder / "clone", ["./lab", "mutants", lab, "--mutant", name, "--write", str(written)])
    adopt(handout, lab, next(written.rglob(f"{lab}/src")))


def adopt(handout: Path, lab: str, solution: Path) -> None:
    """Replaces the student's sources of a lab."""
    sources = handout / "labs" / lab / "src"
    for source in sources.glob("*.cs"):
        source.unlink()
    for source in solution.glob("*.cs"):
        shutil.copy(source, sources)
    # The failures of other mutants would run first.
    (handout / ".labs" / "failures").unlink(missing_ok=True)


def failing_grade(side: Side) -> Cost:
    """Runs a short grade that ends with the report and the picture of a wrong answer."""
    handout = side.edited_handout()
    plant(side, handout, LAB, "missing-key-created-with-any-version")
    edit(handout)
    cost = side.run(handout, GRADE, expected=1)
    size = sum(picture.stat().st_size for picture in (handout / ".labs" / LAB).glob("*.html"))
    print(f"  its picture has {size:,} bytes", file=sys.stderr)
    return cost


def first_failure(side: Side) -> Cost:
    """Grades each mutant of the sample as a student's own work. Returns the median time to the first failure."""
    handout = side.fresh_handout()
    # A student who is at work has a running compiler.
    side.run(handout, GRADE)
    costs = []
    for lab, name in side.sample.draw(side.folder / "clone"):
        plant(side, handout, lab, name)
        cost = grade_mutant(side, handout, lab, name)
        print(f"  {lab}/{name}: {cost.processor:.1f} s of processor time, {cost.elapsed:.1f} s", file=sys.stderr)
        costs.append(cost)
    return median(costs)


def compare_points(old: Side, new: Side) -> None:
    """Checks the points of the mutants that were graded to the end at both commits."""
    graded = sorted(old.points.keys() & new.points.keys())
    for mutant in graded:
        if old.points[mutant] != new.points[mutant]:
            sys.exit(f"{mutant} had {old.points[mutant]} points, and now has {new.points[mutant]}.")
    if graded:
        print(f"Mutants that were graded to the end at both commits: {len(graded)}, all with equal points.")


def filtered_test(side: Side, root: Path, sources: str, *project: str) -> Cost:
    """Runs one test with dotnet test. Returns the median of several edits after the first build."""
    command = ["dotnet", "test", *project, "--filter", SCENARIO]
    side.run(root, command)
    costs = []
    for _ in range(EDITS):
        edit(root, sources)
        costs.append(side.run(root, command))
    return median(costs)


def plain_test(side: Side) -> Cost:
    """Runs one test in a solution with one library and one NUnit project, which shows the SDK's own share."""
    root = side.folder / "plain"
    for name, text in PLAIN_FILES.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    shutil.copy(REPOSITORY / "Directory.Packages.props", root)
    return filtered_test(side, root, "src")


def first_command(side: Side) -> Cost:
    """Runs the README's first command with one trial."""
    command = ["./lab", "grade", "raft", "--submission", "solutions-private", "--trials", "1"]
    return side.run(side.fresh_clone(), command)


def reference_grade(side: Side, lab: str) -> Cost:
    """Grades the reference solution of a lab, after a short grade has built all that it needs."""
    clone = side.folder / "clone"
    if not clone.exists():
        side.fresh_clone()
    command = ["./lab", "grade", lab, "--submission", "solutions-private"]
    side.run(clone, [*command, "--part", "A", "--trials", "1"])
    return side.run(clone, command)


def batch(side: Side) -> Cost:
    """Grades a small class into a new results folder. Each student has handed in a different mutant."""
    clone, students, results = (side.folder / name for name in ("clone", "class", "results"))
    if not clone.exists():
        side.fresh_clone()
    for old in (students, results):
        shutil.rmtree(old, ignore_errors=True)
    sample = ["--sample", str(STUDENTS), "--sample-key", side.sample.seed]
    side.run(clone, ["./lab", "mutants", LAB, *sample, "--write", str(students)])
    side.run(clone, [*GRADE, "--submission", "solutions-private"])
    for student in filter(Path.is_dir, students.iterdir()):
        edit(student, f"{LAB}/src")
    command = ["./lab", "batch", LAB, str(students), "--out", str(results), "--trials", "3"]
    return side.run(clone, command, expected=1)


class WrongCode:
    """Compares the processor time of generated mutants with that of the reference, in a handout."""

    def __init__(self, side: Side) -> None:
        self.side = side
        self.clone = side.fresh_clone()
        self.handout = side.folder / "wrong-code"
        shutil.rmtree(self.handout, ignore_errors=True)
        side.run(self.clone, ["./lab", "handout", str(self.handout), "--labs", ",".join(GENERATED_LABS)])

    def measure(self, row: str, count: int) -> None:
        """Prints the median and the worst ratio of whole runs, and of first reports if the first scenario fails."""
        whole, first = [], []
        for number, lab in enumerate(GENERATED_LABS):
            for solved in GENERATED_LABS:
                adopt(self.handout, solved, self.clone / "solutions-private" / solved / "src")
            scenario = json.loads((self.clone / "labs" / lab / "lab.json").read_text())["scenarios"][0]["name"]
            command = WRONG_CODE_ROWS[row].format(lab=lab).split()
            single = [*command, "--scenario" if command[0] == "./lab" else "--filter", scenario]
            self.side.run(self.handout, single)
            right_first, _ = self.run(lab, single, scenario)
            right_whole, _ = self.run(lab, command, scenario)
            print(f"  {lab}: {right_whole:.1f} s, and {right_first:.1f} s for one scenario", file=sys.stderr)
            share = len(range(number, count, len(GENERATED_LABS)))
            for name in itertools.islice(self.plant_each(lab), share):
                seconds, report = self.run(lab, command, scenario)
                whole.append(seconds / right_whole)
                if report is not None:
                    first.append(report / right_first)
                print(f"  {whole[-1]:.2f} times: {name}", file=sys.stderr)
        for title, ratios in (("whole run", whole), ("first report", first)):
            figures = f"median {statistics.median(ratios):.2f}, worst {max(ratios):.2f}" if ratios else "no figure"
            print(f"{row:<14}{title} of {len(ratios)} mutants, divided by the reference's: {figures}", flush=True)

    def plant_each(self, lab: str) -> Iterator[str]:
        """Makes one generated mutant after the other the student's work, and skips those that don't compile."""
        written = Path(tempfile.mkdtemp(dir=self.side.folder))
        self.side.run(self.clone, ["./lab", "mutants", lab, "--generated", "--write", str(written)])
        mutants = re.findall(r"^\S*/(\d+): (.*)", (self.side.folder / "output.txt").read_text(), re.MULTILINE)
        mutants.sort(key=lambda mutant: hashlib.sha256(f"{self.side.sample.seed} {mutant[1]}".encode()).digest())
        for folder, name in mutants:
            adopt(self.handout, lab, written / folder / lab / "src")
            check = ["./lab", "check", lab]
            ended = subprocess.run(check, cwd=self.handout, env=self.side.environment, capture_output=True, check=False)
            if ended.returncode == 0:
                yield name

    def run(self, lab: str, command: list[str], scenario: str) -> tuple[float, float | None]:
        """Returns the time of a command after an edit, and the time until it reported the scenario, if it did."""
        edit(self.handout, f"labs/{lab}/src")
        before, report = processor_time(), None
        with subprocess.Popen(
            command, cwd=self.handout, env=self.side.environment, stdout=subprocess.PIPE, text=True
        ) as process:
            for line in process.stdout or []:
                is_report = line.lstrip().startswith(("First failure", "Start here", "Failed "))
                if report is None and is_report and scenario in line.replace(" ", "_"):
                    report = processor_time() - before
        if process.returncode not in (0, 1):
            sys.exit(f"{' '.join(command)} ended with {process.returncode} at {self.side.commit}.")
        return processor_time() - before, report


# These rows run only at the new commit, and only once.
WRONG_CODE_ROWS = {
    "wrong-grade": "./lab grade {lab}",
    "wrong-test": "dotnet test labs/{lab}/tests -e LABS_TRIALS=2",
}
ROWS: dict[str, Callable[[Side], Cost]] = {
    "grade": lambda side: side.run(side.edited_handout(), GRADE),
    "failing-grade": failing_grade,
    "replay": replay,
    "watch": watch,
    "first-failure": first_failure,
    "passing-grade": lambda side: side.run(side.edited_handout(), ["./lab", "grade", LAB]),
    "test-filter": lambda side: filtered_test(side, side.fresh_handout(), f"labs/{LAB}/src"),
    "test-project": lambda side: filtered_test(side, side.fresh_handout(), f"labs/{LAB}/src", f"labs/{LAB}/tests"),
    "plain-test": plain_test,
    "handout-test": lambda side: side.run(side.fresh_handout(), ["dotnet", "test", "-e", "LABS_TRIALS=1"]),
    "first-command": first_command,
    "clone-test": lambda side: side.run(side.fresh_clone(), ["dotnet", "test"]),
    **{lab: functools.partial(reference_grade, lab=lab) for lab in LABS},
    "batch": batch,
    "gate": lambda side: side.run(side.fresh_clone(), [".ci/run"]),
}


def measure(row: str, sides: list[Side], rounds: int) -> None:
    """Prints a row with the median of each time."""
    costs: dict[Side, list[Cost]] = {side: [] for side in sides}
    for number in range(rounds):
        for side in sides if number % 2 == 0 else sides[::-1]:
            print(f"{row}, round {number + 1} of {rounds}, at {side.commit[:8]} ...", file=sys.stderr)
            costs[side].append(ROWS[row](side))
            end_servers()
    line = f"{row:<14}"
    for times in (lambda cost: cost.processor, lambda cost: cost.elapsed):
        old, new = (statistics.median(map(times, costs[side])) for side in sides)
        line += f"{old:>12.2f}{new:>8.2f}{new / old:>7.2f}"
    print(line, flush=True)


def commit_of(name: str) -> str:
    """Returns the hash of a commit."""
    try:
        command = ["git", "rev-parse", "--quiet", "--verify", f"{name}^{{commit}}"]
        return subprocess.check_output(command, cwd=REPOSITORY, text=True).strip()
    except subprocess.CalledProcessError:
        sys.exit(f"This repository has no commit '{name}'; fetch it, or name another one.")


def main() -> None:
    """Runs the rows that the command line names."""
    rows = [*ROWS, *WRONG_CODE_ROWS]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rows", nargs="*", metavar="ROW", help=f"{', '.join(rows)} (default: all)")
    parser.add_argument("--old", default=RELEASE, help="the commit to compare with (default: the last release)")
    parser.add_argument("--new", default="HEAD", help="the commit to measure (default: HEAD)")
    parser.add_argument("--rounds", type=int, default=1, help="the runs of each row at each commit (default: 1)")
    parser.add_argument("--mutants", type=int, default=20, help="the mutants of first-failure (default: 20)")
    parser.add_argument("--generated", type=int, default=30, help="those of wrong-grade and wrong-test (default: 30)")
    parser.add_argument("--seed", default="1", help="the seed that draws them, and those of batch (default: 1)")
    parser.add_argument("--stop", action="store_true", help="stop their grades at the first failure, without points")
    options = parser.parse_args()
    if unknown := [row for row in options.rows if row not in rows]:
        parser.error(f"there is no row '{unknown[0]}'; the rows are {', '.join(rows)}")
    if min(options.rounds, options.mutants, options.generated) < 1:
        parser.error("--rounds, --mutants and --generated must be at least 1")
    # A server whose parent has ended becomes a child of this process, so its time is still counted.
    ctypes.CDLL(None).prctl(SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    with tempfile.TemporaryDirectory(prefix="labs-times-") as work:
        sample = Sample(options.mutants, options.seed, options.stop)
        sides = [
            Side(commit_of(options.old), Path(work, "old"), sample),
            Side(commit_of(options.new), Path(work, "new"), sample),
        ]
        print(f"{'seconds':<12}{'processor: old':>14}{'new':>8}{'ratio':>7}{'clock: old':>12}{'new':>8}{'ratio':>7}")
        try:
            for row in options.rows or rows:
                if row in WRONG_CODE_ROWS:
                    WrongCode(sides[1]).measure(row, options.generated)
                    end_servers()
                else:
                    measure(row, sides, options.rounds)
            compare_points(*sides)
        finally:
            end_servers()


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit(130)
