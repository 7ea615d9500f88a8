"""Grades a submission for Classroom 50.

Set LAB, and put this file into the classroom50 repository, as CLASSROOM/autograders/ASSIGNMENT/autograder.py. The runner starts it in the
student's checkout. The student may have changed the tool and the suites there, so tell the script where the true ones are:

- If the repository with your handout is public, set COURSE to its URL.
- If it is private, the job can't clone it. Put the handout's handout.json beside this file instead, again after each release. The script
  then takes those files from the student's checkout that have the right hashes. The due parts come from handout.json, and a student needn't
  have the newest labs. A student with any other difference is asked to update. If the student has the newer release, the result asks you
  to replace handout.json.
"""

import hashlib
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

COURSE = os.environ.get("LABS_COURSE", "https://github.com/ORGANIZATION/labs.git")
LAB = os.environ.get("LABS_LAB", "raft")

# The runner ends the job after 15 minutes, and then publishes no result. Trials that would begin after these seconds fail without running.
TOTAL_TIME_LIMIT = 600

# The report becomes the text of a release. GitHub refuses more than 125,000 characters, and then no score is published.
REPORT_BYTES_MAX = 120_000

# The first release of Labs whose grader has the option --due.
LABS_MIN = (1, 8)

# The beginnings of the paths that a grade depends on.
NEEDED = ("lab", "course/", "global.json", "nuget.config")
MANIFEST = Path(__file__).resolve().with_name("handout.json")
RESULT = Path("result.json").resolve()
REPORT = Path("release-body.md").resolve()


def run(*command, folder=None):
    """Runs a command and returns its exit status, which is 127 if the program doesn't exist, as in a shell."""
    print("+", *command, flush=True)
    try:
        return subprocess.run([str(word) for word in command], cwd=folder, check=False).returncode
    except FileNotFoundError:
        return 127


def as_hashed(file):
    """Returns a file's content as the manifest hashes it: a text has no byte order mark, and its lines end in line feeds."""
    content = file.read_bytes() if file.is_file() else b""
    try:
        return content if b"\0" in content else content.decode("utf-8-sig").replace("\r\n", "\n").encode()
    except UnicodeDecodeError:
        return content


def refuse_old_handout(path: Path) -> None:
    """Ends the script if the handout with this manifest has a grader that is too old for it."""
    version = json.loads(as_hashed(path))["framework"] if path.exists() else None
    if version and tuple(int(number) for number in version.split(".")[:2]) < LABS_MIN:
        then = ", and put its handout.json beside autograder.py" if path == MANIFEST else ""
        print(f"::error::Not graded: the course's template has Labs {version}, but this autograder.py needs "
              f"{LABS_MIN[0]}.{LABS_MIN[1]} or later. Tell your instructor to publish a new handout to the template first{then}.")
        sys.exit(1)


def explain_newer_student(course: Path) -> str:
    """Says what the instructor must do if the student has a newer release than a folder's manifest. Otherwise the text is empty."""
    ours, theirs = release_of(course), release_of(Path.cwd())
    if not ours or not theirs or theirs[0] <= ours[0]:
        return ""
    fix = "replace handout.json beside autograder.py" if MANIFEST.exists() else "publish it in the repository that autograder.py names"
    return f"You have release {theirs[0]} of the course, but the autograder still has release {ours[0]}. Your instructor must {fix}."


def refuse_newer_student(course: Path) -> None:
    """Ends the script if the student has a newer release than a folder's manifest."""
    reason = explain_newer_student(course)
    if reason:
        print(f"::error::Not graded. {reason} Then submit again.")
        REPORT.write_text(f"**Not graded.** {reason} Then submit again.\n", encoding="utf-8")
        sys.exit(1)


def due_parts(repository: Path) -> object:
    """Returns the parts of the lab that are due in a repository; None if all are. A damaged file stands for itself."""
    settings = as_hashed(repository / "labs" / "course.json")
    try:
        return json.loads(settings or b"{}").get("dueParts", {}).get(LAB)
    except (ValueError, AttributeError):
        return settings


def is_of_absent_lab(path: str, paths: set[str]) -> bool:
    """Returns whether a file belongs to another lab of the handout, which the student doesn't have yet."""
    for prefix in ("labs/", "course/suites/"):
        if path.startswith(prefix):
            lab = path[len(prefix):].split("/")[0]
            definition = f"labs/{lab}/lab.json"
            return lab != LAB and definition in paths and not Path(definition).exists()
    return False


def copy_course(course):
    """Copies the course's files from the student's checkout. Those that decide the grade must be as the manifest says."""
    manifest = json.loads(MANIFEST.read_text(encoding="utf-8-sig"))
    files = {MANIFEST.name: MANIFEST.read_bytes()}
    paths = {entry["path"] for entry in manifest["files"]}
    for entry in manifest["files"]:
        path = entry["path"]
        if is_of_absent_lab(path, paths):
            continue
        text = entry.get("skeleton", entry.get("text"))
        content = as_hashed(Path(path)) if text is None else text.encode()
        if hashlib.sha256(content).hexdigest() == entry["hash"]:
            files[path] = content
        elif path.startswith(NEEDED) and not path.endswith((".md", ".slnf", ".cmd")):
            refuse_newer_student(MANIFEST.parent)
            print(f"::error::Not graded: your {path} is not that of release {manifest['release']} of the course. "
                  "Run ./lab update --force, commit, and submit again.")
            sys.exit(1)
    for path, content in files.items():
        (course / path).parent.mkdir(parents=True, exist_ok=True)
        (course / path).write_bytes(content)


def release_of(repository):
    """Returns the number and the id of a repository's release, or None."""
    try:
        manifest = json.loads(as_hashed(repository / MANIFEST.name))
        return int(manifest["release"]), manifest["id"]
    except (ValueError, KeyError, TypeError):
        return None


def install_sdk(course):
    """Installs the .NET SDK that the course asks for, unless the machine has it."""
    if run("dotnet", "--version", folder=course) == 0:
        return
    sdk = course / ".dotnet"
    script = course / "dotnet-install.sh"
    if run("curl", "-fsSL", "https://dot.net/v1/dotnet-install.sh", "-o", script) != 0:
        sys.exit("the .NET SDK can't be downloaded")
    if run("bash", script, "--jsonfile", course / "global.json", "--install-dir", sdk) != 0:
        sys.exit("the .NET SDK can't be installed")
    os.environ["PATH"] = f"{sdk}{os.pathsep}{os.environ['PATH']}"


def shorten_report():
    """Cuts a long report at the end of a line. The notice comes first, because the cut may be inside a block of code."""
    report = REPORT.read_bytes() if REPORT.exists() else b""
    if len(report) > REPORT_BYTES_MAX:
        notice = f"**This report is too long, so its end is missing.** To see all of it, run `./lab grade {LAB} --due`.\n\n"
        REPORT.write_bytes(notice.encode() + report[:report.rfind(b"\n", 0, REPORT_BYTES_MAX) + 1])


def name_parts(status: int) -> None:
    """Writes the text of the commit's status if only some parts were graded. The runner's own would say "all tests passed"."""
    result = json.loads(RESULT.read_text(encoding="utf-8"))
    tests = result.get("tests")
    coverage = tests[0].get("coverage") if tests else None
    if coverage and os.environ.get("GITHUB_OUTPUT"):
        with open(os.environ["GITHUB_OUTPUT"], "a", encoding="utf-8") as output:
            print(f"status={'success' if status == 0 else 'failure'}", file=output)
            print(f"summary=classroom50 autograde: {result['score']}/{result['max-score']} ({coverage})", file=output)


def main():
    # A student may have committed files of these names.
    for file in (RESULT, REPORT):
        file.unlink(missing_ok=True)
    with tempfile.TemporaryDirectory() as folder:
        course = Path(folder) / "course"
        os.environ["GIT_TERMINAL_PROMPT"] = "0"
        os.environ["LABS_CACHE"] = "off"
        if MANIFEST.exists():
            refuse_old_handout(MANIFEST)
            copy_course(course)
        elif run("git", "clone", "--quiet", "--depth", "1", COURSE, course) == 0:
            refuse_old_handout(course / MANIFEST.name)
        else:
            sys.exit(f"{COURSE} can't be cloned; if it is private, put its handout.json beside autograder.py")
        if due_parts(course) != due_parts(Path.cwd()) or not (course / "labs" / LAB).is_dir():
            refuse_newer_student(course)
        newer = explain_newer_student(course)
        install_sdk(course)
        status = run(
            "sh", "lab", "grade", LAB, "--due", "--submission", Path.cwd(), "--total-time-limit", TOTAL_TIME_LIMIT,
            "--classroom50", RESULT, "--markdown", REPORT, folder=course)
        release = release_of(course)
    if release and release != release_of(Path.cwd()) and REPORT.exists():
        notice = f"**Update the course.** This was graded with release {release[0]} ({release[1]}), which you don't have. Run `./lab update`.\n\n"
        if newer:
            notice = f"**The autograder is out of date.** {newer} The same parts are due in both releases.\n\n"
        REPORT.write_bytes(notice.encode() + REPORT.read_bytes())
    shorten_report()
    # Lost points (1) and a submission that does not compile (2) are results. Classroom 50 discards the result of any other status than 0.
    if status in (0, 1, 2) and RESULT.exists():
        name_parts(status)
        return 0
    return status or 3


if __name__ == "__main__":
    sys.exit(main())
