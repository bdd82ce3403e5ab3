"""Runs ordinary commands on a checkout, on Linux and as a test. Each must give the same status, output and files.

    checkout_commands.py PROGRAM
"""
import os
import shutil
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

COMMANDS = [
    "cp notes.txt copy.txt",
    "cp -a src copy",
    "cp --sparse=always data.bin copy.bin",
    "cp -rl src linked && echo more >>linked/main.c",
    "install -D -m 750 run.sh out/bin/run",
    "mv src/lib lib && mv notes.txt empty",
    "mv notes.txt /dev/shm/moved.$$ && mv /dev/shm/moved.$$ back.txt",
    "mkdir new && mv -T new src",
    "tar -Scf a.tar data.bin notes.txt src && mkdir out && tar -xf a.tar -C out && rm a.tar",
    "tar -czf - src | tar -tzf - | sort",
    "rsync -a src/ copy/",
    "rsync -acS --delete --inplace guide/ src/",
    "git status --porcelain",
    "git diff --stat HEAD && git fsck",
    "git checkout -q . && git clean -fdq",
    "git add -A && git commit -qm second && git gc -q && git show --stat --format=%s",
    "git clone -q . cloned && git -C cloned log --format=%s",
    "git stash -q && git grep -c main && git stash pop -q",
    "du -k data.bin notes.txt empty",
    "du -k --apparent-size src/lib/*",
    "make -s",
    "make -s clean",
    "find . -path ./.git -prune -o -type f -size +1 -print | sort",
    "grep -rl main src guide | sort",
    "sed -i s/main/start/ src/main.c",
    "sort -r -o notes.txt notes.txt",
    "gzip -n data.bin && gunzip -k data.bin.gz",
    "dd if=notes.txt of=data.bin bs=100 seek=3 conv=notrunc status=none && truncate -s 7 notes.txt",
    "rm -r src && rmdir guide",
    "chmod -R go= src && ./run.sh",
    "cat link && ln -sf data.bin link && readlink link && cmp link data.bin",
    "diff -r src guide",
    "split -b 50000 data.bin part. && cat part.* | cmp - data.bin",
    "/usr/bin/python3 -B -c 'import shutil; shutil.copytree(\"src\", \"copy\"); shutil.rmtree(\"guide\")'",
]
FILES = {
    "notes.txt": "".join(f"line {number}\n" for number in range(100)),
    "data.bin": "data" * 40_000,
    "empty": "",
    "run.sh": "#!/bin/sh\necho ran\n",
    "Makefile": "all.c: src/main.c src/lib/add.c\n\tcat $^ >$@\nclean:\n\trm -f src/lib/*.c\n",
    "src/main.c": "int main(void) { return 0; }\n",
    "src/lib/add.c": "int add(int a, int b) { return a + b; }\n",
    "guide/index.txt": "The main page.\n",
}
ENVIRONMENT = {"PATH": "/usr/bin:/bin", "LC_ALL": "C", "GIT_CONFIG_NOSYSTEM": "1"} | {
    f"GIT_{role}_{part}": "test" for role in ("AUTHOR", "COMMITTER") for part in ("NAME", "EMAIL")}
# The status, and then each file's kind, mode, target and contents.
SCRIPT = """umask 022; {{ ({command}) 2>&1; echo "status $?"
find . -name .git -prune -o -printf '%p %y %m %l\\n' | sort
find . -name .git -prune -o -type f -print | sort | xargs md5sum; }} >{result}"""


def make_checkout(folder):
    for name, text in FILES.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    (folder / "run.sh").chmod(0o755)
    (folder / "link").symlink_to("notes.txt")
    subprocess.run("git init -q && git add -A && git commit -qm first && echo edit >>src/main.c && echo new >new.txt",
                   shell=True, cwd=folder, env=ENVIRONMENT, check=True)


def main():
    program = Path(sys.argv[1]).resolve()
    if not all(shutil.which(tool) for tool in ("git", "make", "rsync")):
        return 1 if os.environ.get("CI") else 77
    os.umask(0o022)
    failures = 0
    with TemporaryDirectory() as name:
        work = Path(name)
        make_checkout(work / "checkout")
        for number, command in enumerate(COMMANDS):
            real, disks = work / f"real{number}", work / f"disks{number}"
            shutil.copytree(work / "checkout", real, symlinks=True)
            subprocess.run(["sh", "-c", SCRIPT.format(command=command, result=work / "expected")], cwd=real,
                           env=ENVIRONMENT, check=True)
            run = subprocess.run([program, "run", "--files", disks, "--set", "run.max_calls=100000", "--",
                                  *(f"{key}={value}" for key, value in ENVIRONMENT.items()), "sh", "-c",
                                  SCRIPT.format(command=command, result="/node/result")],
                                 cwd=work / "checkout", capture_output=True, text=True)
            result = disks / "n0/node/result"
            if run.returncode == 0 and result.read_text() == (work / "expected").read_text():
                continue
            failures += 1
            print("differs:", command, run.stdout, run.stderr, flush=True)
            subprocess.run(["diff", work / "expected", result])
    print(f"{len(COMMANDS) - failures} of {len(COMMANDS)} commands behave as on Linux")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
