"""Finds the code that is new since a fixed commit, in the current folder.

A file is new unless old_files.txt lists it, so the answer needs no history and includes uncommitted files. Only the
changed lines of an old file need git.
"""
import difflib
import os
import re
import subprocess
from pathlib import Path

OLD_FILES = Path("tests/lint/old_files.txt")
# Build products, and the files that earlier releases left, which must never change.
IGNORED = re.compile(r"build|\.cache|\.git|(.*/)?node_modules|tests/stored/[0-9a-f]{7,}"
                     r"|scenarios/programs/released")
SUFFIXES = {"c++": (".cc", ".cpp", ".cxx", ".h", ".hpp"), "shell": (".sh", ".bash"), "python": (".py",),
            "javascript": (".js", ".mjs", ".cjs")}
INTERPRETERS = {"shell": rb"(ba|da)?sh", "python": rb"python[0-9.]*", "javascript": rb"node"}
LITERAL_OR_COMMENT = re.compile(r"""(R"(\w*)\(.*?\)\2"|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])')|//[^\n]*|/\*.*?\*/""",
                                re.DOTALL)


def is_written_in(language: str, path: Path) -> bool:
    if path.suffix in SUFFIXES[language]:
        return True
    if language not in INTERPRETERS or not path.is_file():
        return False
    with path.open("rb") as file:
        return re.match(rb"#!.*[/ ]" + INTERPRETERS[language] + rb"\s", file.readline(200)) is not None


def files_in(language: str) -> list[str]:
    found = []
    for folder, folders, names in os.walk("."):
        folders[:] = [name for name in folders if not IGNORED.fullmatch(str(Path(folder, name)))]
        found += [str(Path(folder, name)) for name in names if is_written_in(language, Path(folder, name))]
    return sorted(found)


def old_files() -> tuple[str, dict[str, str]]:
    """Returns the base commit, and the path that each old file had there."""
    (base,), *rows = (line.split() for line in OLD_FILES.read_text().splitlines() if line and line[0] != "#")
    return base, {row[0]: row[-1] for row in rows}


def new_files(language: str) -> list[str]:
    _, old = old_files()
    return [path for path in files_in(language) if path not in old]


def code_lines(text: str) -> list[str]:
    """Returns the lines of C++ with comments, includes and indentation blanked."""
    text = LITERAL_OR_COMMENT.sub(lambda match: match[1] or "\n" * match[0].count("\n"), text)
    return ["" if re.match(r"\s*#\s*include", line) else line.strip() for line in text.split("\n")]


def changed_lines(before: str, after: str) -> set[int]:
    old = [line for line in code_lines(before) if line]
    new = [(number, line) for number, line in enumerate(code_lines(after), 1) if line]
    edits = difflib.SequenceMatcher(None, old, [line for _, line in new], autojunk=False).get_opcodes()
    return {number for kind, _, _, begin, end in edits if kind != "equal" for number, _ in new[begin:end]}


def git_object(name: str) -> str | None:
    try:
        return subprocess.run(["git", "cat-file", "-p", name], capture_output=True, text=True, check=True).stdout
    except (OSError, subprocess.CalledProcessError):
        return None


def new_cpp_lines() -> dict[str, set[int]]:
    """Returns the numbers of the new lines of each C++ file that has any."""
    base, old = old_files()
    has_history = git_object(base) is not None
    if not has_history:
        print(f"SKIPPED: changed lines of old files, since git cannot read commit {base[:8]} here")
    lines = {}
    for path in files_in("c++"):
        text = Path(path).read_text()
        if path not in old:
            lines[path] = set(range(1, text.count("\n") + 2))
        elif has_history and (changed := changed_lines(git_object(f"{base}:{old[path]}") or "", text)):
            lines[path] = changed
    return lines
