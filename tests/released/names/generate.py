"""Lists the public declarations of a release, in the format that expand.awk describes. Needs Debian's python3-clang.

    python3 generate.py PREFIX/include/faultline EARLIER.txt... >RELEASE.txt

Only the headers for authors count, and declarations that an earlier list has are left out. Parameter types are copied
as written, so they must be looked up in the scope of their function. A function template gets a call only if any type
would do for its parameters.
"""
import re
import sys
from collections import defaultdict
from pathlib import Path
from typing import Iterator

from clang import cindex  # type: ignore

# The table "Headers for authors" in docs/compatibility.md.
OFFERED = re.compile(r"(protocols/core/(env|types|pool|text|needs|clients|healthy|order|quorum|check|facts|facts/\w+)"
                     r"|protocols/foreign/(node|bytes|raft_process)|invariants/invariant"
                     r"|tools/(bind|conformance/suite|rapidcheck))\.h")
# Arguments from samples.h, by parameter or by Template.parameter. A template without a sample is only named.
SAMPLES = {name: sample for sample, names in {
    "sample::T": "T V Key Value Content Record Timer CountsOf.Process",
    "sample::M": "M Machine",
    "sample::N": "N Node Inner Substrate Outer",
    "sample::N::Config": "Config",
    "sample::N::Entry": "Entry",
    "sample::Panel": "Panel",
    "sample::Lattice": "MapOf.Value",
    "conformance::WithClients<sample::N>": "Case",
    "sample::P": "P",
    "sample::Wrapper": "Wrapper",
    "sample::Policy": "Object Compare",
    "convergence::LastWriterWins": "Resolver",
    "core::Chooser": "Choices",
    "fenced_lock::Recipe": "Recipe",
    "raft::NodeOf": "NodeOf",
    "1": "kSize kTag kLabel kCopyable",
}.items() for name in names.split()}
CLASSES = {"STRUCT_DECL", "CLASS_DECL", "CLASS_TEMPLATE"}
FUNCTIONS = {"FUNCTION_DECL", "CXX_METHOD", "CONSTRUCTOR", "FUNCTION_TEMPLATE", "CONVERSION_FUNCTION"}
# libclang 14 does not expose concepts and variable templates.
OTHERS = {"VAR_DECL", "FIELD_DECL", "ENUM_DECL", "UNION_DECL", "TYPEDEF_DECL", "TYPE_ALIAS_DECL", "USING_DECLARATION",
          "TYPE_ALIAS_TEMPLATE_DECL", "UNEXPOSED_DECL", "CONCEPT_DECL"}
PARAMETERS = {"TEMPLATE_TYPE_PARAMETER", "TEMPLATE_NON_TYPE_PARAMETER", "TEMPLATE_TEMPLATE_PARAMETER"}

Item = tuple[str, str, str]  # scope, kind of line, text
Samples = dict[str, str]


def kind(cursor: cindex.Cursor) -> str:
    try:
        return str(cursor.kind.name)
    except ValueError:  # the bindings know fewer kinds than the library
        return ""


def children(cursor: cindex.Cursor, kinds: set[str]) -> list[cindex.Cursor]:
    return [child for child in cursor.get_children() if kind(child) in kinds]


def hidden(cursor: cindex.Cursor) -> bool:
    return kind(cursor) not in PARAMETERS and cursor.access_specifier.name in ("PRIVATE", "PROTECTED")


def written(cursor: cindex.Cursor) -> str:
    start, end = cursor.extent.start, cursor.extent.end
    if start.file is None:  # libclang 14 gives no extent to a function with an `auto` parameter
        return "auto"
    text = Path(start.file.name).read_bytes()[start.offset:end.offset].decode()
    return " ".join(re.sub(r"//.*|/\*.*?\*/|\[\[\w+\]\]", "", text).split())


def substituted(text: str, samples: Samples) -> str:
    return re.sub(r"(?<!::)\b\w+", lambda word: samples.get(word[0], word[0]), text)


def calls(function: cindex.Cursor, samples: Samples) -> Iterator[str]:
    """Yields the shortest and the longest call, or nothing if the arguments cannot be spelled."""
    parameters = children(function, {"PARM_DECL"})
    parameters = [p for p in parameters if p.extent.start.offset > function.location.offset]
    types = [re.sub(rf" ?\b{p.spelling}\b(?!::)" if p.spelling else "$", "", written(p).split(" =")[0])
             for p in parameters]
    used = [use.referenced for p in parameters for use in children(p, {"TYPE_REF", "TEMPLATE_REF"})]
    head = written(function).split("{")[0].replace("auto operator<=>", "")
    if any(map(hidden, used)) or re.search(r"\brequires\b|\.\.\.|\bauto\b|internal::|PROTOBUF", head):
        return
    for parameter in children(function, PARAMETERS):
        name = parameter.spelling
        deduced = sum(bool(re.fullmatch(rf"(const )?{name}[&*]*", text)) for text in types)
        if written(parameter) != f"class {name}" or not 0 < deduced == len(re.findall(rf"\b{name}\b", head)) - 1:
            return
        samples = samples | {name: "AnyType"}
    if function.spelling.split("<")[0] == function.semantic_parent.spelling:
        callee = "Self"
    elif kind(function.semantic_parent) not in CLASSES:
        callee = function.spelling
    elif function.is_static_method():
        callee = "Self::" + function.spelling
    else:
        callee = "const." if function.is_const_method() else "moved." if function.type.spelling.endswith("&&") else "."
        callee += function.spelling
    for count in (sum(" =" not in written(p) for p in parameters), len(types)):
        yield f"{callee}({substituted(' | '.join(types[:count]), samples)})"


def element(part: cindex.Cursor, samples: Samples) -> str:
    if kind(part) != "FIELD_DECL":
        return ":" + substituted(written(part), samples)
    attributes = "".join(f"[[{written(attribute)}]]" for attribute in children(part, {"UNEXPOSED_ATTR"}))
    return f"{attributes}{part.spelling}{'[]' * part.type.spelling.endswith(']')}"


def members(record: cindex.Cursor, scope: str, samples: Samples) -> Iterator[Item]:
    own = {p.spelling: SAMPLES.get(f"{record.spelling}.{p.spelling}", SAMPLES.get(p.spelling, ""))
           for p in children(record, PARAMETERS)}
    if not all(own.values()):
        print(f"no sample for {scope}; {record.displayname}", file=sys.stderr)
        return
    scope += f"; {record.spelling}" + (f"<{', '.join(own.values())}>" if own else "")
    functions = children(record, FUNCTIONS | {"DESTRUCTOR"})
    parts = children(record, {"CXX_BASE_SPECIFIER", "FIELD_DECL"})
    aggregate = not any(map(hidden, parts)) and not any(
        f.is_virtual_method() or children(f, {"CXX_OVERRIDE_ATTR"}) or f.spelling.split("<")[0] == record.spelling
        for f in functions)
    if aggregate and children(record, {"FIELD_DECL"}):
        yield scope, "fields", " | ".join(element(part, samples | own) for part in parts)
    private = {f.spelling for f in functions if hidden(f)}  # a using-declaration would name these overloads too
    for child in record.get_children():
        if not (aggregate and kind(child) == "FIELD_DECL"):
            yield from (item for item in declared(child, scope, samples | own) if item[2] not in private)


def declared(cursor: cindex.Cursor, scope: str, samples: Samples) -> Iterator[Item]:
    name, what = cursor.spelling, kind(cursor)
    if name.startswith("gtest_"):
        return
    if what == "NAMESPACE" and name not in ("", "internal", "std", "google"):
        for child in cursor.get_children():
            yield from declared(child, f"{scope}::{name}".lstrip(":"), samples)
    if what == "FRIEND_DECL":
        for function in children(cursor, FUNCTIONS):
            yield from ((scope, "call", call) for call in calls(function, samples))
    if what not in CLASSES | FUNCTIONS | OTHERS or not scope or not re.match("(?!type-)[A-Za-z]", name):
        return
    if hidden(cursor) or cursor.semantic_parent != cursor.lexical_parent or cursor.availability.name == "NOT_AVAILABLE":
        return
    if what in CLASSES and not cursor.is_definition():
        return
    if what == "CONSTRUCTOR" and cursor.semantic_parent.is_abstract_record():
        return
    found = list(calls(cursor, samples)) if what in FUNCTIONS else []
    yield from ((scope, "call", call) for call in found)
    if not found and name.split("<")[0] != cursor.semantic_parent.spelling:
        yield scope, "name", name
    if what == "ENUM_DECL":
        yield from ((scope, "value", f"{name}::{value.spelling}") for value in children(cursor, {"ENUM_CONSTANT_DECL"}))
    if what in CLASSES and not written(cursor).startswith("template <>"):
        yield from members(cursor, scope, samples)


def unit_items(root: Path, headers: dict[str, str]) -> Iterator[Item]:
    for path, text in headers.items():
        yield "", "header", path
        for macro in re.findall(r"^#define (\w+)", text, re.MULTILINE):
            if f"#undef {macro}" not in text:
                yield "", "macro", macro
                yield path, "declares", macro
    code = "".join(f"#include <{path}>\n" for path in ("rapidcheck.h", *headers))  # tools/rapidcheck.h needed it first
    unit = cindex.Index.create().parse("all.cc", ["-std=c++20", f"-I{root}"], [("all.cc", code)],
                                       cindex.TranslationUnit.PARSE_SKIP_FUNCTION_BODIES)
    if errors := [str(found) for found in unit.diagnostics if found.severity >= cindex.Diagnostic.Error]:
        sys.exit("\n".join(errors))
    for cursor in children(unit.cursor, {"NAMESPACE"}):
        path = cursor.location.file.name.removeprefix(f"{root}/")
        for scope, word, text in declared(cursor, "", {}) if path in headers else ():
            yield scope, word, text
            if ";" not in scope and not text.startswith("operator"):
                yield path, "declares", re.split(r"\W", text)[0]


def offered_headers(root: Path) -> dict[str, str]:
    paths = (str(path.relative_to(root)) for path in sorted(root.rglob("*.h")))
    return {path: (root / path).read_text() for path in paths if OFFERED.fullmatch(path)}


def listed(path: str) -> Iterator[Item]:
    scope = ""
    for line in Path(path).read_text().splitlines():
        word, _, rest = line.strip().partition(" ")
        if word in ("unit", "in"):
            scope = rest if word == "in" else ""
        else:
            yield from ((scope, word, text) for text in rest.split("; "))


def main() -> None:
    root = Path(sys.argv[1]).resolve()
    known = {item for path in sys.argv[2:] for item in listed(path)}
    scopes: dict[str, list[str]] = defaultdict(list)
    for scope, word, text in sorted(set(unit_items(root, offered_headers(root))) - known):
        lines = scopes[scope]
        if lines and lines[-1].startswith(f" {word} ") and len(lines[-1] + text) <= 118:
            lines[-1] += f"; {text}"
        else:
            lines.append(f" {word} {text}")
    print("# Written by generate.py. Never edit it.\nunit 1")
    for scope, lines in scopes.items():
        print(*([f"in {scope}"] if scope else []), *lines, sep="\n")


if __name__ == "__main__":
    main()
