# Turns lists of released declarations into C++ that compiles only if all of them still exist.
#
#   awk -v unit=1 -v tree=TREE -v build=BUILD -f expand.awk reordered LIST...
#
# A line of a list is a word, and items separated by "; ":
#
#   unit 1                  the next lines belong to this translation unit
#   header sim/plan.h
#   macro CHECK
#   in sim; Plan; Inner     the scope of the next lines: a namespace, then nested classes
#   name Plan               a declaration of any kind
#   value Outcome::kHolds
#   call Run(int | bool)    ".F", "const.F" and "moved.F" are member functions, and "Self" is the class
#   fields :Base | a | b[]  an aggregate begins with these, in this order
#   in sim/plan.h
#   declares Plan           this header is enough for the name
#
# Members are checked inside a derived class, where parameter types are looked up as they were in the header. For that,
# `final` is defined away.

function emit(code) { body[++lines] = "#line " FNR " \"" FILENAME "\"\n" code }
function compiles(expression) { emit("using Check" lines " = decltype(" expression ");") }
function leave() { body[++lines] = closing; closing = "" }

# Compiling each header alone would take many minutes. So a header counts as enough for a name if its code, or the code
# that it includes, has that word.
function reach(path,  file, line, parts, i, j) {
  if (path in reached) return
  reached[path]
  if (!(path in includes)) {
    includes[path] = ""
    for (i = 1; i <= 2; ++i) {
      file = (i == 1 ? tree : build) "/" path
      while ((getline line <file) > 0) {
        if (line ~ /^#include "/ && split(line, parts, "\"")) includes[path] = includes[path] " " parts[2]
        gsub(/"[^"]*"|\/\/.*/, " ", line)
        for (j = split(line, parts, /[^A-Za-z0-9_]+/); j > 0; --j) words[path, parts[j]]
      }
      close(file)
    }
  }
  for (i = split(includes[path], parts, " "); i > 0; --i) reach(parts[i])
}
function declares(name,  path) {
  for (path in reached) if ((path, name) in words) return
  emit("#error " header " no longer declares " name)
}

function enter(  i, type) {
  leave()
  scope = $0
  emit("namespace " items[1] "::probe" lines " {")
  closing = "}"
  owner = count > 1 ? "Self" : "::" items[1]
  for (i = 2; i <= count; ++i) {
    type = (i == 2 ? "::" items[1] : "Probe" (i - 1)) "::" items[i]
    emit("struct Probe" i " : " type " { using Self = " type ";")
    closing = "};" closing
  }
}

function call(text,  callee, types) {
  match(text, /^[^(]*(operator\(\))?\(/)
  callee = substr(text, 1, RLENGTH)
  types = substr(text, RLENGTH + 1, length(text) - RLENGTH - 1)
  sub(/^\./, "::Some<Self\\&>().", callee)
  sub(/^const\./, "::Some<const Self\\&>().", callee)
  sub(/^moved\./, "::Some<Self\\&\\&>().", callee)
  gsub(/ \| /, ">(), ::Some<", types)
  compiles((owner == "Self" ? "" : owner "::") callee (types == "" ? "" : "::Some<" types ">()") ")")
}

# An inserted field moves a later one, or else lies in padding and cannot take the next field's value.
function fields(text,  parts, total, i, array, type, bases, copy, values, named, offsets) {
  total = split(text, parts, / \| /)
  for (i = 1; i <= total; ++i) {
    array = sub(/\[\]$/, "", parts[i])
    if (sub(/^\[\[no_unique_address\]\]/, "", parts[i])) copy = copy "[[no_unique_address]] "
    type = parts[i]
    if (sub(/^:(public )?/, "", type)) {
      bases = bases (bases == "" ? ": " : ", ") type
    } else {
      type = "decltype(Self::" parts[i] ")"
      copy = copy type " " parts[i] "; "
      named = named "." parts[i] " = ::Some<" type ">(), "
      offsets = offsets "static_assert(offsetof(Self, " parts[i] ") == offsetof(AsReleased, " parts[i] ")); "
    }
    values = values (array ? "{}, " : "::Some<" type ">(), ")
  }
  if ((release " " scope) in reordered) return compiles("Self{" named "}")
  compiles("Self{" values "}")
  emit("struct AsReleased " bases " { " copy "}; " offsets)
}

BEGIN { print "#define final\n#include <cstddef>\ntemplate <class T> T Some();\nstruct AnyType {};" }
/^#/ { next }
FILENAME == ARGV[1] { reordered[$0]; next }
$1 == "unit" { current = $2; release = FILENAME; gsub(/.*\/|\.txt$/, "", release); next }
current != unit { next }
{ count = split(substr($0, index($0, $1) + length($1) + 1), items, "; ") }
/sample::/ && !sampled++ { print "#include \"tests/released/names/samples.h\"" }
$1 == "in" && /\.h$/ { split("", reached); reach(header = $2); next }
$1 == "in" { enter(); next }
{
  for (n = 1; n <= count; ++n) {
    if ($1 == "header") print "#include \"" items[n] "\""
    else if ($1 == "macro") emit("#ifndef " items[n] "\n#error no macro " items[n] "\n#endif")
    else if ($1 == "declares") declares(items[n])
    else if ($1 == "name") emit("using " owner "::" items[n] ";")
    else if ($1 == "value") compiles(owner "::" items[n])
    else if ($1 == "call") call(items[n])
    else if ($1 == "fields") fields(items[n])
    else emit("#error unknown word " $1)
  }
}
END {
  leave()
  for (n = 1; n <= lines; ++n) print body[n]
}
