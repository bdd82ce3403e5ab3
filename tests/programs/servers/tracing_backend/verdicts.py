"""Programs that store traces get the verdicts that their answers deserve: verdicts.py PROGRAM [TEST]."""

import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = str(Path(sys.argv.pop(1)).resolve())
HERE = Path(__file__).resolve().parent
APIS = ("tempo", "tempo-v2", "jaeger", "jaeger-v3")
IN_THE_END = "traces.readers.promise=in the end"
EVERY_TRACE = ("traces.readers.traces=100", "traces.readers.unread=0%")


def fault(kind, target, *parameters, place=0, at="1s", lasts="2s"):
    fields = [f"kind={kind}", f"targets={target}", f"at={at}", f"lasts={lasts}"]
    fields += [f"params.{one}" for one in parameters]
    return [f"faults[{place}].{field}" for field in fields]


class Backend(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("backend.py", "backend.txtpb"):
            shutil.copy(HERE / name, self.folder)

    def faultline(self, status, *arguments):
        """The output, as one line."""
        command = [PROGRAM, *arguments, "--allow-programs"]
        result = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, status, f"{command}\n{result.stdout}{result.stderr}")
        return " ".join((result.stdout + result.stderr).split())

    def play(self, status, habit, *sets, more=(), command="run"):
        sets = (f"--set={one}" for one in (f"store.variables.habit={habit}", *sets))
        return self.faultline(status, command, "backend.txtpb", *sets, *more)

    def test_each_api_holds_with_duplicates_and_renumbered_spans(self):
        for api, habit in zip(APIS + APIS, ("repeats",) * 4 + ("renumbers",) * 4):
            with self.subTest(api=api, habit=habit):
                output = self.play(0, habit, f"store.query.api={api}", "traces.generated.shared_ids=true")
                self.assertRegex(output, r"queries \d\d+ answered, 0 failed, for [1-9] of")

    def test_the_load_waits_until_the_programs_are_ready(self):
        self.play(0, "correct", "expect.availability=100%")
        self.play(1, "correct", "expect.availability=100%", "store.ready=")

    def test_the_time_before_they_are_ready_is_not_available(self):
        output = self.play(0, "correct", *fault("crash", "s3", at="1s", lasts="3s"))
        self.assertRegex(output, r"available [1-4]\d\.\d %")

    def test_each_api_calls_an_unknown_trace_short(self):
        for api in APIS:
            with self.subTest(api=api):
                self.assertRegex(self.play(1, "forgets", f"store.query.api={api}"), "timely-answers .* with 0 of its")

    def test_an_empty_answer_is_judged_like_a_404(self):
        self.assertRegex(self.play(1, "empty"), "timely-answers .* with 0 of its")
        self.assertRegex(self.play(1, "empty", IN_THE_END), "no answer had any span.* trace-completeness")

    def test_flawed_answers_get_their_reasons(self):
        for habit, reason in (
            ("html", "with the status 200 and no trace in the JSON of its API .*<html>Welcome"),
            ("huge", "with more than 64 MiB"),
            ("renames", r"with the span [0-9a-f]{16} \(service-\d, op-\d\), whose name differs"),
            ("invents", "with a span that nobody emitted"),
        ):
            with self.subTest(habit=habit):
                self.assertRegex(self.play(1, habit, IN_THE_END), "span-integrity .*" + reason)

    def test_failed_queries_count_against_availability(self):
        self.assertRegex(self.play(0, "flaky"), r"answered, [1-9]\d* failed")
        self.assertRegex(self.play(1, "flaky", "expect.availability=90%"), "availability .* queries")

    def test_a_backend_that_answers_no_query_does_not_hold(self):
        self.assertIn("HTTP 503: too many unhealthy instances", self.play(2, "fails"))
        self.assertIn("query at n1", self.play(2, "one_fails"))
        self.assertIn("port 9 was refused", self.play(2, "correct", "store.query.port=9"))

    def test_loss_excuses_no_trace_whose_queries_always_fail(self):
        self.assertIn("queries-served", self.play(1, "fails_some", "cluster.network.loss=0.1%"))
        self.play(0, "correct", "cluster.network.loss=0.1%")

    def test_one_lost_span_in_ten_thousand_is_found_and_counted(self):
        load = ("every=", "spans_per_second=2800", "depth=5", "fan_out=4")
        sets = (IN_THE_END, "store.nodes=1", "cluster.object_store=", "traces.readers.traces=1")
        sets += ("expect.max_dropped=0%", "traces.exporter.max_queue=100000")
        sets += tuple(f"traces.generated.{one}" for one in load)
        for rule in ("place", "trace", "size", "age"):
            with self.subTest(rule=rule):
                output = self.play(1, "loses_by_" + rule, *sets)
                self.assertRegex(output, r"lost 1 acknowledged span; in all, 1 of 1\d,")
        self.play(0, "memory", *sets)
        self.assertIn("were not audited", self.play(2, "memory", *sets, "traces.readers.audited_traces=5"))

    def test_the_promise_decides_about_a_late_write(self):
        self.assertIn("timely-answers", self.play(1, "late"))
        self.assertRegex(self.play(0, "late", "traces.readers.promise=2s"), "short .* lacked an acknowledged span")
        kill = fault("crash", "all", "keeps=all", at="2s")
        self.assertIn("trace-completeness", self.play(1, "late", IN_THE_END, *kill))
        self.assertIn("than the backend tolerates", self.play(2, "late", IN_THE_END, "traces.readers.crashes=1", *kill))

    def test_the_first_query_owes_the_export_that_prompted_it(self):
        self.assertIn("timely-answers", self.play(1, "lags", "traces.generated.services=1"))

    def test_the_run_waits_as_long_as_the_promise_allows(self):
        self.play(0, "dawdles", "traces.readers.promise=2m")

    def test_readers_resume_their_traces_after_a_crash(self):
        crashes = fault("crash", "service-0", at="3900ms", lasts="50ms") + fault("crash", "all", place=1, at="3950ms")
        self.assertIn("trace-completeness", self.play(1, "memory", IN_THE_END, "store.nodes=1", *crashes))

    def test_a_crash_before_any_acknowledgement_tests_nothing(self):
        self.play(2, "correct", *fault("crash", "all", at="10ms", lasts="100ms"))

    def test_a_partial_success_owes_nothing(self):
        self.assertIn("all of them count as refused", self.play(0, "rejects"))

    def test_the_store_keeps_its_data_through_its_outages(self):
        for outage in (("crash",), ("partition",), ("pause",), ("export_refusal",), ("packet_delay", "by=3s")):
            with self.subTest(outage=outage):
                output = self.play(0, "correct", *EVERY_TRACE, *fault(outage[0], "s3", *outage[1:], lasts="2500ms"))
                self.assertRegex(output, r"answered, [1-9]\d* failed")

    def test_a_final_refusal_during_a_fault_loses_only_unacknowledged_spans(self):
        outage = fault("export_refusal", "s3", at="2s", lasts="1500ms")
        self.assertIn("lost at application: refused", self.play(0, "gives_up", *outage))
        self.assertIn("span-delivery", self.play(1, "gives_up", "expect.max_dropped=0%", *outage))

    def test_a_swarm_raises_no_false_alarm(self):
        self.play(0, "correct", "swarm.without=disk_full", "expect.pooled=true", more=["--runs=6"], command="fuzz")

    def test_a_finding_is_shrunk_and_its_story_names_the_span_and_the_nodes(self):
        self.play(1, "memory", more=["--runs=1"], command="fuzz")
        story = self.faultline(0, "explain", "found/latest/smallest.seed")
        self.assertRegex(
            story,
            r"span [0-9a-f]{16} \(service-\d, op-\d\).* (n\d) receives the span from service-\d"
            r" .* \1 acknowledges the span .* (?!\1)n\d answers a query without the span",
        )
        self.assertIn("REPRODUCED", self.faultline(0, "replay", "found/latest/smallest.seed"))
        self.faultline(0, "view", "found/latest/smallest.seed")

    def test_mistakes_of_the_scenario(self):
        for sets, problem in (
            (["store.query.api=temp"], 'did you mean "tempo"'),
            (["store.query.prefix=tempo"], "want a path"),
            (["store.query="], "no program can be queried"),
            (["store.query=", "traces.readers="], "it needs a program with `query`"),
            (["traces="], "needs `traces`"),
            (["store.ready.logged=", "store.ready.timeout=1s"], "want ready.command or ready.logged"),
            (["cluster.object_store.buckets=Traces"], "small letters"),
            (fault("export_refusal", "n0"), "use the target s3"),
            (["cluster.object_store=", *fault("crash", "s3")], "s3"),
        ):
            with self.subTest(sets=sets):
                self.assertIn(problem, self.play(3, "correct", *sets))


if __name__ == "__main__":
    unittest.main()
