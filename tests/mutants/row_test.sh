#!/bin/sh
# Tests row.awk on samples of a hunter's output. The table must never report a surviving mutant as killed.
set -eu # stop at the first wrong row
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd -P)

killed() { echo "hunt base=1 killed_by=$1 scenario=$2 runs=$3 seed=$3 cpu_ms=1500 what=n1 and n2"; }
survived() { echo 'hunt base=1 killed_by=nobody scenario=- runs=20000 seed=20000 cpu_ms=60000 what='; }
spoilt() { echo "story name=$1 outcome=fails what=line 3: want \"a b=c\""; }
played() { echo "story name=$1 outcome=passes what="; }

# row CONTROL HARMLESS [TOLD [LIMIT]]: the row for the hunter's output on standard input
row() {
  awk -v id=F01 -v title=bug -v control="$1" -v harmless="$2" -v told="${3-}" -v limit="${4-}" -f "$here/row.awk" | tr '\t' ' '
}

# makes ROW CONTROL HARMLESS [TOLD [LIMIT]]: expects exactly ROW, which begins with its rank
makes() {
  got=$(row "$2" "$3" "${4-}" "${5-}")
  [ "$got" = "$1" ] || refuse "$1"
}

# work BEGINNING CONTROL HARMLESS [TOLD [LIMIT]]: expects a row of rank 0 whose remark starts with BEGINNING
work() {
  got=$(row "$2" "$3" "${4-}" "${5-}")
  case $got in
    '0 |'*"| WORK TO DO: $1"*) ;;
    *) refuse "work to do: $1" ;;
  esac
}

refuse() {
  printf 'want %s\ngot  %s\n' "$1" "$got"
  exit 1
}

{ killed vote-once swarm 7 && killed vote-once swarm 3 && killed vote-once swarm 40; } |
  makes '2 | F01 | bug | vote-once | swarm | 7 | 4.5 |  |  |' 0 ''
{ killed vote-once swarm 7 && killed progress elections 3 && killed vote-once swarm 40 && spoilt figure_8; } |
  makes '2 | F01 | bug | vote-once (2), progress (1) | swarm (2), elections (1) | 7 | 4.5 | figure_8 |  |' 0 ''
{ killed vote-once swarm 7 && survived && survived; } |
  makes '2 | F01 | bug | vote-once | swarm | more than 20000 | 121.5 |  | killed in 1 of 3 hunts |' 0 ''

survived | makes '1 | F01 | bug | nobody |  | more than 20000 | 60.0 |  | costs time |' 0 'costs time'
{ survived && played figure_8; } | makes '1 | F01 | bug | nobody |  | more than 20000 | 60.0 |  | no bug is planted: 1 stories pass |' 1 ''
{ survived && spoilt figure_8; } |
  makes '2 | F01 | bug | its stories |  | more than 20000 | 60.0 | figure_8 | costs time |' 0 '' 'costs time'

{ killed vote-once swarm 7 && echo 'proof base=1 lines=9 untold='; } | makes '2 | F01 | bug | vote-once | swarm | 7 | 1.5 |  |  |' 0 ''
{ killed vote-once swarm 7 && echo 'proof base=1 lines=9 untold=entry 7'; } | work 'the story lacks entry 7,' 0 ''

misjudged() { killed vote-once swarm 7 && echo "format base=1 agrees=no what=as a protocol vote-once, as a program ${1-: }"; }
misjudged 'log-matching: n0 differs' | work 'the format of programs gives another verdict' 0 '' '' 'no state'
misjudged ': n0 names an unknown node' | work 'the format of programs gives another verdict' 0 '' '' 'no state'
misjudged | work 'the format of programs gives another verdict' 0 ''
misjudged | makes '2 | F01 | bug | vote-once | swarm | 7 | 1.5 |  | the facts of a program miss it: no state |' 0 '' '' 'no state'

survived | work 'add a harder scenario' 0 ''
: | work 'the mutant was not hunted' 0 ''
{ killed vote-once swarm 7 && played figure_8 && spoilt figure_8_e; } | work 'the mutant passes the conversation figure_8 |' 0 ''
{ survived && spoilt figure_8; } | work 'add a harder scenario' 0 ''
{ survived && killed progress swarm 7; } | work 'a hunt killed the mutant' 0 'costs time'
survived | work 'no conversation detects the bug' 0 '' 'costs time'
{ spoilt figure_8 && killed progress swarm 7; } | work 'a hunt killed the mutant' 0 '' 'costs time'
killed progress swarm 7 | work 'the control failed' 1 ''
{ survived && spoilt figure_8; } | work 'the control failed' 1 ''
