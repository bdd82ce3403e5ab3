"""The default HTTP clients of four languages call a traced service, directly and through nginx. Each call is judged.

    http_clients.py PROGRAM GUESTS

The load calls `shop`, which is traced. It calls `front`, whose client calls `stock`.
"""
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

PROGRAM, GUESTS = (Path(argument).resolve() for argument in sys.argv[1:3])
SOURCES = Path(__file__).resolve().parent / "http_clients"
GO_LIBRARIES = Path("/usr/share/gocode")
NGINX = "/usr/sbin/nginx"
FRONTS = {"Java": "java -Xint -XX:+UseSerialGC -cp {{scenario}} Front", "Go": "./front",
          "Python": "python3 {{scenario}}/front.py", "Node.js": "node {{scenario}}/front.js"}


def program(name, command):
    return f'programs {{ name: "{name}" nodes: 1 command: "{command}" }}'


def proxy(folder, locations):
    paths = " ".join(f"{kind}_temp_path /node/{kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (folder / "nginx.conf").write_text("daemon off; master_process off; pid /node/pid; events {} "
                                       f"http {{ access_log off; {paths} server {{ listen 8080; {locations} }} }}")
    return program("edge", NGINX + " -e stderr -c {{scenario}}/nginx.conf")


def run(folder, label, status, programs, url):
    (folder / "s.txtpb").write_text(f"cluster {{ {' '.join(programs)} }} run {{ duration: '4s' }} "
                                    f"workload {{ clients: 1 urls: '{url}' }}")
    done = subprocess.run([PROGRAM, "run", "s.txtpb", "--allow-programs", "--format", "json"],
                          cwd=folder, capture_output=True, text=True)
    assert done.returncode == status, f"{label}: {done.stdout} {done.stderr}"
    rows = {row["to"]: row for row in json.loads(done.stdout)["calls"]}
    print(f"{label}: status {status}, {rows['stock']['judged']} of {rows['stock']['calls']} calls judged", flush=True)
    return rows


def chain(folder, language, is_proxied, front="passes", stock="continues"):
    programs = [program("shop", f"{GUESTS}/service front"), program("stock", f"./stock {stock}"),
                program("front", f"{FRONTS[language]} {'edge' if is_proxied else 'stock'} {front}")]
    if is_proxied:
        programs.append(proxy(folder, "location / { proxy_pass http://stock:8080; }"))
    is_correct = (front, stock) == ("passes", "continues")
    label = f"{language}{' through nginx' if is_proxied else ''}, {front}, {stock}"
    rows = run(folder, label, 0 if is_correct else 1, programs, "http://shop:8080/buy?order={{marker}}")
    if is_correct:
        assert int(rows["stock"]["judged"]) == int(rows["front"]["calls"]) > 10, rows


def main(folder):
    shutil.copytree(SOURCES, folder, dirs_exist_ok=True)
    of_go = dict(os.environ, GO111MODULE="off", GOPATH=str(GO_LIBRARIES), GOCACHE=str(folder / "cache"))
    for command in ("go build front.go", "go build stock.go", "javac Front.java"):
        subprocess.run(command.split(), cwd=folder, env=of_go, check=True)
    for language in FRONTS:
        for is_proxied in (False, True):
            chain(folder, language, is_proxied)
            chain(folder, language, is_proxied, front="loses")
    chain(folder, "Java", False, stock="ignores")

    # nginx asks `auth` as soon as it has the header of a request, before it reads the body.
    edge = proxy(folder, "location / { auth_request /auth; proxy_pass http://stock:8080; } location /auth { "
                 "proxy_pass http://auth:8080; proxy_pass_request_body off; proxy_set_header Content-Length ''; }")
    run(folder, "auth_request", 0, [edge, program("auth", "./stock continues"), program("stock", "./stock continues")],
        "POST http://edge:8080/buy {{marker}} " + "x" * 3000)


if not os.environ.get("CI") and not (all(map(shutil.which, ("go", "javac", "node", NGINX))) and GO_LIBRARIES.exists()):
    sys.exit(77)
with tempfile.TemporaryDirectory() as name:
    main(Path(name))
