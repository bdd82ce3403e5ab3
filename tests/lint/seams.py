"""Rejects generic code that names an invariant, or asks whether the nodes are programs, unless its file is listed here.

    seams.py TREE PROGRAM

An invariant declares its traits (invariants/traits.h), and tools/programs/entry.cc says what differs for programs.
Prefer those. If the right behaviour needs a special case, list its file with the reason: never change behaviour to pass
this check. An entry that ends with "/" covers a folder. An entry that is no longer needed is rejected too.
"""
import json
import pathlib
import re
import subprocess
import sys

MAY_NAME_INVARIANTS = {
    "scenarios/format/programs/programs.cc": "a known gap in linearizability implies one in durability",
    "scenarios/swarm/swarm_programs.cc": "it draws the invariant that a run goes on to, below the catalogue",
    "sim/engine/node_crash.cc": "the engine itself reports a violation of no-crash",
    "sim/engine/node_crash.h": "it defines kNoCrash",
    "sim/run.cc": "no-crash can hold without any fact",
    "tools/binding/availability.cc": "it judges availability from the engine's counts, after the run",
    "tools/binding/availability.h": "it defines kAvailability",
    "tools/binding/backstops.cc": "two invariants get their bound in a fact that every run has",
    "tools/binding/bound.cc": "a run until a violation of availability must reach its end",
    "tools/binding/span_account.cc": "it judges the limits on the account, which needs the verdict on completeness",
    "tools/commands/fuzz_command.cc": "JUnit has the totals of spans in the test of completeness",
    "tools/commands/list_command.cc": "a consistency of queues has the same name as the invariant exactly-once",
    "tools/commands/run_command.cc": "it measures a whole outage, and adds the totals of spans to JUnit",
    "tools/findings/fix_check.cc": "no-crash is judged in every run, although a report may not list it",
    "tools/findings/stored_signature.cc": "stored crashes and assertions have signatures of their own",
    "tools/programs/collectors/pipeline.cc": "a known gap in span-integrity must not end the run",
    "tools/programs/facts/fact_rules.cc": "one invariant checks a fixed membership, and a silent adapter breaks some",
    "tools/reports/comparing/fair_timers.cc": "a scenario's limits on service rest on its timers",
    "tools/reports/comparing/pipeline_model.cc":
        "it translates the invariants of real collectors into those of the model",
    "tools/reports/text/report_text.cc": "lost spans are shown beside completeness, even if that holds",
    "tools/reports/text/span_report.h": "it defines kOfCompleteness",
    "tools/running/overwrite.cc": "only this invariant has forgotten the write that its sentence should name",
    "tools/running/risky_settings.cc": "a setting names the invariants that it can break",
    "tools/running/validation.cc": "a scenario that names span-delivery must set max_dropped",
}
MAY_ASK_FOR_PROGRAMS = {
    "scenarios/format/load.cc": "a cluster has either a protocol or programs",
    "scenarios/format/programs/platform.cc": "only programs depend on the real machine's files",
    "scenarios/format/programs/program_traces.cc": "only programs make their own spans",
    "scenarios/format/programs/programs.cc": "it loads programs, and rejects their fields in other scenarios",
    "scenarios/format/programs/programs.h": "it defines HasPrograms",
    "scenarios/format/seed_file.cc": "seed files of programs also have a platform, operations and client machines",
    "scenarios/format/transport.h": "the simulated kernel has a TCP of its own",
    "scenarios/swarm/swarm.cc": "programs have their own swarm, and this layer is below the catalog",
    "sim/engine/engine.cc": "the storm waits until programs are ready, and their actions trigger faults",
    "sim/engine/engine_nodes.cc": "a program has no journal, and its machine's clock survives a restart",
    "sim/faults/region_notes.cc": "only simulated applications can be kept in their region",
    "sim/model/network.cc": "only programs have TCP connections to reset, and machines for their clients",
    "sim/model/physics.cc": "only programs need the state of a machine",
    "sim/observers/wait_ledger.cc": "the packets of a program pass through its kernel, and name no request",
    "sim/programs/": "this folder is the simulated kernel",
    "sim/run.cc": "a crash in the simulated kernel is a bug of faultline, not a violation of no-crash",
    "tools/binding/applicability/exclusions.cc":
        "programs state no guarantees, and may make spans without simulated traffic",
    "tools/binding/coverage_axes.cc": "a program may have a leader, although the catalog knows none of its facts",
    "tools/binding/readers.cc": "only some programs take queries, and each accepts few connections",
    "tools/binding/seam.h": "it declares the differences",
    "tools/binding/workloads/promises.cc": "a quirk of programs changes their final reads",
    "tools/binding/workloads/workload_driver.cc": "only the supervisor of a program knows how its process has ended",
    "tools/commands/break_at.cc": "programs get core files in place of a breakpoint",
    "tools/commands/campaign_command.cc": "containers need another seccomp profile to run programs",
    "tools/commands/compare_command.cc": "real collectors are compared with their model, not with other protocols",
    "tools/commands/explain_command.cc": "odds and ablations need many runs, so programs get them only on request",
    "tools/commands/exports.cc": "only programs have packets and disks to export",
    "tools/commands/fuzz_command.cc": "a campaign with programs has smaller budgets, and its pictures have no twin",
    "tools/commands/margin_command.cc": "a margin of programs tries one seed by default, since runs are slow",
    "tools/commands/replay_command.cc": "programs get a hint about a core file, in place of a breakpoint",
    "tools/commands/run_command.cc": "programs get a hint about their logs, and one about a core file",
    "tools/commands/size_command.cc": "the programs' object store is a tier to the engine, but no tier of collectors",
    "tools/findings/failure.cc": "only programs have a record of calls, which names the failing service",
    "tools/findings/fix_check.cc": "a fix must still run the tests, assertions and operations of programs",
    "tools/findings/input_changes.cc": "only programs read real files",
    "tools/findings/packing.cc": "only programs need a pack",
    "tools/findings/recurrence.cc": "programs spend their time on calls and starts, not on events",
    "tools/findings/repeated_search.cc": "a run that meets a limit of the simulated kernel has tested nothing",
    "tools/findings/replay.cc": "only programs have a platform to compare, and may meet a limit of the kernel",
    "tools/findings/shrinking/reduce.cc": "the windows of programs are described in other words",
    "tools/findings/shrinking/shrinker.cc": "the times of requests count from the moment when programs are ready",
    "tools/findings/symptom.cc": "a symptom names the program in place of a protocol",
    "tools/fuzzing/fuzz.cc": "violations by programs are confirmed and counted by symptom, and get no ablation",
    "tools/fuzzing/fuzz_report.cc": "programs have no parameters to cover, and no handler to debug",
    "tools/fuzzing/latest_campaigns.cc": "the fingerprint of a build also covers the files of programs",
    "tools/fuzzing/read_files.cc": "only programs read real files",
    "tools/fuzzing/untried.cc": "a swarm of programs draws other faults and settings than those listed here",
    "tools/programs/": "this folder runs programs",
    "tools/reports/comparing/paired_run.cc": "its field `programs` is one side of the comparison",
    "tools/reports/explaining/step_recording.cc":
        "a scenario of programs has their code, so it differs between two builds",
    "tools/reports/pictures/picture.cc": "odds need many runs, so programs get them only on request",
    "tools/reports/pictures/pipeline.cc": "programs that forward spans are a stage before faultline's own backend",
    "tools/reports/pictures/pipeline_data.cc": "the page says that the inside of programs is unknown",
    "tools/reports/pictures/run_service.cc": "the storm of programs begins when they are ready",
    "tools/reports/text/replay_text.cc": "programs get remarks on their platform",
    "tools/reports/text/report_json.cc": "a report of programs has more fields",
    "tools/reports/text/report_text.cc": "a report of programs quotes a log, and has a line about their processes",
    "tools/running/clock_errors.cc": "the clocks of programs cannot go back before 1970",
    "tools/running/confirmation.cc": "it compares the logs of two runs of programs",
    "tools/running/experiment.cc": "a swarm of programs draws no changes of members or transfers to report",
    "tools/running/exploring.cc": "the audit of programs excuses explained losses only without a limit",
    "tools/running/hints.cc": "control runs of programs would take too long",
    "tools/running/overwrite.cc": "it repeats a run to improve a sentence, which would take too long for programs",
    "tools/running/run_totals.cc": "it adds up the assertions and unsupported calls of programs",
    "tools/running/summary.cc": "it adds up the starts and calls of programs",
    "tools/running/validation.cc": "programs need no workload.model, and have a backend in place of tiers",
    "tools/running/verdicts/demands.cc": "only programs have tests, operations and output to demand",
    "tools/running/verdicts/evidence.cc": "only programs have tests, operations and output to count",
    "tools/running/verdicts/verdict.cc": "a run of programs may end early because it can test nothing",
}

ASKS_FOR_PROGRAMS = re.compile(
    r"(?:\.|->)programs(?=\s+(?:\?|&&|\|\||[=!]=)|\))|![\w.>()-]*(?:\.|->)programs;|HasPrograms\(|programs::kProtocol"
    r"|programs(?:\(\)|\.nodes)\.empty|programs_size\(\) (?:>|[=!]=) 0|\bhas_handlers\b|\bspare_runs\b"
    r"|programs::ReportOf\(")
# Parameters of faults, fields of JSON and Maelstrom's workloads have these names too.
HOMONYMS = {"assertions", "availability", "echo", "restart", "unique-ids"}


def naming(invariants: set[str]) -> re.Pattern[str]:
    return re.compile(f'"(?:{"|".join(invariants - HOMONYMS)})"|monitor\\S* [=!]= "(?:{"|".join(HOMONYMS)})"'
                      r"|\b(?:kAvailability|kOfCompleteness|kNoCrash)\b")


def read_code(tree: pathlib.Path) -> dict[str, str]:
    """Returns the text of each source, without its comments."""
    return {path.relative_to(tree).as_posix(): re.sub(r"(?<!\S)//.*", "", path.read_text())
            for folder in ("sim", "scenarios", "tools")
            for path in sorted((tree / folder).rglob("*")) if path.suffix in (".h", ".cc")}


def problems(code: dict[str, str], pattern: re.Pattern[str], allowed: dict[str, str], table: str) -> list[str]:
    found, needed = [], set()
    for name, text in code.items():
        entries = {entry for entry in allowed if entry == name or (entry.endswith("/") and name.startswith(entry))}
        for match in pattern.finditer(text):
            needed |= entries
            if not entries:
                line = 1 + text.count("\n", 0, match.start())
                found.append(f"{name}:{line}: {match[0]}: add the file and its reason to {table}")
    return found + [f"{entry}: no longer needed in {table}" for entry in allowed if entry not in needed]


def main() -> int:
    code = read_code(pathlib.Path(sys.argv[1]))
    listed = subprocess.run([sys.argv[2], "list", "invariants", "--format", "json"], check=True, capture_output=True)
    invariants = {item["name"] for item in json.loads(listed.stdout)["invariants"]}
    found = (problems(code, naming(invariants), MAY_NAME_INVARIANTS, "MAY_NAME_INVARIANTS")
             + problems(code, ASKS_FOR_PROGRAMS, MAY_ASK_FOR_PROGRAMS, "MAY_ASK_FOR_PROGRAMS"))
    for problem in found:
        print(f"{problem} (tests/lint/seams.py)")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
