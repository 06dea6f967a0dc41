#!/usr/bin/env python3
"""Runs the Maven commands of the manual as they are written. Use it through ".ci/run commands".

The argument is the local Maven repository. Each page sees only the Fairlead artifacts that it tells its reader to install.
"""

import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

TUTORIAL = Path("docs/library/tutorial.md")
MAVEN = re.compile(r"(^|/|&& )mvnw? ")


def code_blocks(page: Path, languages: str) -> list[str]:
    return re.findall(rf"^ *```(?:{languages})\n(.*?)^ *```", page.read_text("utf-8"), re.MULTILINE | re.DOTALL)


def build_commands(page: Path) -> list[str]:
    """Returns the Maven commands of a page, with the changes of directory between them."""
    text = "".join(code_blocks(page, "sh|console")).replace("\\\n", "")
    lines = [line.strip().removeprefix("$ ") for line in text.splitlines()]
    if not any(MAVEN.search(line) for line in lines):
        return []
    commands = [line for line in lines if MAVEN.search(line) or line.startswith("cd ")]
    if "[Install the library](tutorial.md)" in page.read_text("utf-8"):
        commands.insert(0, build_commands(TUTORIAL)[0])
    return commands


def run(script: str, directory: Path) -> bool:
    start = time.monotonic()
    passed = subprocess.run(["sh", "-exc", script], cwd=directory, check=False).returncode == 0
    print(f"\n{'SUMMARY' if passed else 'FAILED'} {time.monotonic() - start:4.0f} s {script}", flush=True)
    return passed


def create_project(page: Path, directory: Path) -> None:
    """Creates what the reader has after the first command: the tutorial's project, or else a checkout's examples."""
    if page == TUTORIAL:
        shutil.copytree("docs/examples/tutorial/src/main", directory / "src/main")
        (directory / "pom.xml").write_text(code_blocks(page, "xml")[0], "utf-8")
    else:
        for name in ("docs/examples", ".mvn"):
            shutil.copytree(name, directory / name, ignore=shutil.ignore_patterns("target", "data"))
        shutil.copy("mvnw", directory)


def main(repository: Path, work: Path) -> bool:
    # The commands below docs/testing are long searches for bugs. Those of the README are stages of their own.
    pages = [page for page in sorted(Path("docs").rglob("*.md")) if not {"target", "testing"} & set(page.parts)]
    if not build_commands(TUTORIAL):
        sys.exit(f"{TUTORIAL} has no Maven command")
    artifacts = repository / "io/fairlead"
    installed_by: dict[str, Path] = {}
    passed = True
    for number, page in enumerate(filter(build_commands, pages)):
        print(f"=== {page}", flush=True)
        first, *others = build_commands(page)
        installed = installed_by.setdefault(first, work / f"installed{number}")
        artifacts.unlink(missing_ok=True)
        artifacts.symlink_to(installed)
        if not installed.exists():
            installed.mkdir()
            passed &= run(first, Path.cwd())
        while others and others[0].startswith("./mvnw"):
            passed &= run(others.pop(0), Path.cwd())
        if any(MAVEN.search(line) for line in others):
            project = work / f"project {number}"
            create_project(page, project)
            passed &= run(" && ".join(others), project)
    return passed


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        sys.exit(0 if main(Path(sys.argv[1]), Path(temporary)) else 1)
