"""Negative tests of tidy.py, scripts.py, seams.py and .ci/run. Each test plants mistakes in its own small tree."""
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import seams

ROOT = Path(__file__).resolve().parents[2]
FINDING = "typedef int Number;\n"


class Tree(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith(("GIT_", "CI_"))}
        self.environment["PATH"] = f"{self.root}/bin:{os.environ['PATH']}"
        self.write("tests/lint/old_files.txt", "HEAD\nsim/moved.cc sim/old.cc\nold.sh\nold.js\n")
        self.write("tests/lint/tidy_passed.txt", "HEAD\n")
        shutil.copy(ROOT / ".clang-tidy", self.root)

    def write(self, name: str, text: str) -> None:
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)

    def expect(self, command: list[str], status: int, *patterns: str) -> None:
        done = subprocess.run(command, cwd=self.root, env=self.environment, capture_output=True, text=True)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        for pattern in patterns:
            self.assertRegex(done.stdout, pattern)


class Tidy(Tree):
    command = [sys.executable, str(ROOT / "tests/lint/tidy.py"), "build"]

    def test_new_files_are_checked_without_history(self) -> None:
        names = ["sim/a.cc", "sim/unused.h", "tests/sim/a_test.cc", "docs/examples/a/a.cc"]
        for name in [*names, "sim/moved.cc"]:
            self.write(name, "\n" + FINDING)
        self.expect(self.command, 1, "SKIPPED: changed lines", "4 of 4 files", *(f"{name}:2: use" for name in names))

    def test_only_changed_code_of_an_old_file_is_new(self) -> None:
        self.write("sim/old.cc", FINDING)
        self.expect(["sh", "-c", "git init && git add . && git -c user.name=a -c user.email=a commit -m a"], 0)
        self.write("sim/old.cc", "int clean;\n")
        self.write("sim/moved.cc", "#include <cstddef>\n/* a\nb */\ntypedef int Number;  // c\n")
        self.expect(self.command, 0, "1 of 1 files")
        self.write("sim/moved.cc", FINDING + "typedef int Other;\n")
        self.expect(self.command, 1, "moved.cc:2: use", "2 of 2 files, 1 findings")

    def test_only_files_changed_since_the_recorded_commit_are_checked(self) -> None:
        self.write("sim/a.cc", FINDING)
        self.write("sim/b.cc", "int clean;\n")
        self.expect(["sh", "-c", "git init && git add . && git -c user.name=a -c user.email=a commit -m a"], 0)
        self.expect(self.command, 0, "SKIPPED: 2 files that have not changed", "0 of 0 files")
        self.expect([*self.command, "--all"], 1, "a.cc:1: use", "2 of 2 files")
        self.expect(["git", "mv", "sim/a.cc", "sim/d.cc"], 0)
        self.expect(self.command, 0, "0 of 0 files")
        self.expect(["git", "mv", "sim/d.cc", "sim/a.cc"], 0)
        self.write("sim/b.cc", FINDING)
        self.write("sim/c.cc", "typedef int Other;\n")
        self.expect(self.command, 1, "b.cc:1: use", "c.cc:1: use", "2 of 2 files, 2 findings")
        self.write(".clang-tidy", (ROOT / ".clang-tidy").read_text() + "# another check\n")
        self.expect(self.command, 1, "a.cc:1: use", "3 of 3 files")

    def test_checks_of_the_main_file_see_every_source(self) -> None:
        self.write("sim/a.cc", "namespace n { struct S {}; }\nusing n::S;\nnamespace alias = n;\n")
        self.write("sim/b.cc", "int F() { int* p = nullptr; return *p; }\nnamespace n { struct T {}; }\n")
        self.write("sim/c.cc", "using n::T;\n")
        self.write("sim/d.cc", "using n::T;\nT used;\n")
        self.expect(self.command, 1, "a.cc:2: .*unused", "a.cc:3: .*unused", "b.cc:1: .*NullDer", "c.cc:1: .*unused")

    def test_names_may_clash_but_each_file_must_compile(self) -> None:
        self.write("sim/a.cc", "static int same;\n")
        self.write("sim/b.cc", "static int same;\n")
        self.expect(self.command, 0, "2 of 2 files")
        self.write("sim/c.cc", '#include "absent.h"\n')
        self.expect(self.command, 1, "c.cc:1: .*not found", "c.cc: NOT CHECKED")

    def test_checking_nothing_fails(self) -> None:
        self.expect(self.command, 1, "0 of 0 files")
        self.write("sim/a.cc", "int clean;\n")
        self.write("bin/clang-tidy-22", "#!/bin/sh\n")
        self.expect(self.command, 1, "a.cc: NOT CHECKED")


class Scripts(Tree):
    command = [sys.executable, str(ROOT / "tests/lint/scripts.py")]

    def test_linters_reject_mistakes_in_tests(self) -> None:
        self.write("tests/a", "#!/bin/sh\nls $1\n")
        self.write("tests/b", "#!/usr/bin/env node\nabsent();\n")
        self.write("tests/c", "#!/usr/bin/env python3\nimport os\n")
        self.expect(self.command, 1, "SC2086", "no-undef", "F401", "tsc: 0 files", "mypy: 0 files",
                    *(f"{tool}: 1 files, FAILED" for tool in ("shellcheck", "eslint", "flake8")))

    def test_type_checkers_reject_mistakes_in_source(self) -> None:
        self.write("a.js", 'Math.abs("x");\n')
        self.write("b", '#!/usr/bin/env node\nMath.abs("x");\n')
        self.write("c.py", 'number: int = "x"\n')
        self.expect(self.command, 1, "a.js.*TS2345", "b.cjs.*TS2345", "tsc: 2 files, FAILED", "c.py:1: error",
                    "mypy: 1 files, FAILED")

    def test_old_files_are_left_alone(self) -> None:
        self.write("old.sh", "ls $1\n")
        self.write("old.js", "absent();\n")
        self.write("a.js", "Math.abs(1);\n")
        self.expect(self.command, 0, "tsc: 1 files, passed")


class Seams(Tree):
    command = [sys.executable, str(ROOT / "tests/lint/seams.py"), ".", "bin/faultline"]

    def setUp(self) -> None:
        super().setUp()
        self.write("bin/faultline", """#!/bin/sh\necho '{"invariants": [{"name": "progress"}]}'\n""")
        for entry in seams.MAY_NAME_INVARIANTS | seams.MAY_ASK_FOR_PROGRAMS:
            names = '"progress"\n' if entry in seams.MAY_NAME_INVARIANTS else ""
            asks = "if (plan.programs)\n" if entry in seams.MAY_ASK_FOR_PROGRAMS else ""
            self.write(entry + "a.cc" if entry.endswith("/") else entry, names + asks)

    def test_listed_files_and_comments_pass(self) -> None:
        self.write("sim/a.cc", 'Key("restart");  // "progress" needs spare_runs\n')
        self.expect(self.command, 0)

    def test_each_special_case_in_another_file_is_rejected(self) -> None:
        cases = ['"progress"', 'monitor == "restart"', "kOfCompleteness", "if (plan.programs)", "HasPrograms(scenario)",
                 "return !plan_->programs;", "ways.has_handlers", "efforts.spare_runs"]
        self.write("tools/programs_history.cc", "\n".join(cases))
        self.expect(self.command, 1, *(f"history.cc:{line + 1}: .*add the file" for line in range(len(cases))))

    def test_a_needless_entry_is_rejected(self) -> None:
        self.write("tools/binding/seam.h", "")
        self.expect(self.command, 1, "tools/binding/seam.h: no longer needed")


class Runner(Tree):
    def setUp(self) -> None:
        super().setUp()
        for name in (".ci/run", ".ci/stages", "tools/stages.sh"):
            self.write(name, (ROOT / name).read_text())
        for name in ("tools/bootstrap", "tools/determinism", "tests/pictures/install", "tests/campaigns/install",
                     "tests/runtime/install", "tests/lint/install", "tests/lint/format.sh", "tests/fuzzers/hunt",
                     "tests/systems/macos", "tests/libraries/determinism", "tests/pictures/determinism",
                     "tools/sysroot", "bin/micromamba", "bin/python3", "bin/ctest"):
            self.write(name, "#!/bin/sh\n")
        self.write("bin/cmake", '#!/bin/sh\n[ "$1" != --fresh ] || { mkdir "build/$3"; : >"build/$3/.ninja_log"; }\n')
        self.write("tools/test", "#!/bin/sh\nprintf '100%% tests passed\\n\\t 7 - a.b (Skipped)\\n'\n")

    def test_only_optional_stages_are_dropped_and_every_skip_is_named(self) -> None:
        self.environment["CI_MINUTES"] = "0"
        self.write("tests/lint/format.sh", "#!/bin/sh\necho 'SKIPPED: a part'\n")
        self.expect([".ci/run"], 0, "asan: passed", "compilers: passed", "skipped in format: a part",
                    "skipped in tests: test a.b", "skipped stage mutants:", "skipped stage asan-ubsan:",
                    r"100% tests passed\n.*\n$")

    def test_all_drops_no_stage_and_no_suite(self) -> None:
        self.environment["CI_MINUTES"] = "0"
        self.write("tools/test", '#!/bin/sh\necho "ran ,$2,"\necho " 1/1 Test  #7: a.b ....   Passed   12.50 sec"\n')
        suites = re.findall(r"foreach\(suite (quick .*)\)", (ROOT / "tests/suites/suites.cmake").read_text())[0]
        self.expect([".ci/run", "--all"], 0, r"\n(\d+) of \1 stages ran", r"tsan +\d+ s +\d+ processor s",
                    "12.50 s  a.b, in tests", *(f"ran .*,{suite}," for suite in suites.split()))

    def test_a_stage_that_checked_nothing_has_not_passed(self) -> None:
        self.write("tools/sysroot", "#!/bin/sh\nexit 3\n")
        self.expect([".ci/run", "arm64"], 0, "arm64: skipped", "skipped in arm64: all", r"\n0 of \d+ stages ran")

    def test_a_failed_step_fails_its_stage_and_later_stages_run(self) -> None:
        self.write("tests/lint/install", "#!/bin/sh\nexit 1\n")
        self.expect([".ci/run", "linters", "tests"], 1, "FAILED: linters,", "tests: passed", "not requested: packages")

    def test_a_stage_that_starts_early_still_fails(self) -> None:
        self.environment["CI_MINUTES"] = "0"
        self.write("bin/python3", '#!/bin/sh\n[ "$1" != tests/lint/tidy.py ] || { echo a finding; exit 1; }\n')
        self.expect([".ci/run"], 1, "clang-tidy ended with:(.|\n)*a finding", "FAILED: clang-tidy,")

    def test_an_unknown_stage_is_refused(self) -> None:
        self.expect([".ci/run", "absent"], 3)


if __name__ == "__main__":
    unittest.main()
