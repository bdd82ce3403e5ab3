"""The negative tests of audit.py."""
import unittest

import audit

REASONS = audit.read_reasons("# It only prints.\na.h: Print(\n")


def problems(ran, *missed):
    counts = {audit.Line("a.h", number, "Work();"): 1 for number in range(ran)}
    counts.update({audit.Line(file, ran, text): 0 for file, text in missed})
    return "\n".join(audit.problems_of("a", counts, REASONS))


class Audit(unittest.TestCase):
    def test_a_line_that_did_not_run_needs_a_reason_for_its_own_file(self):
        self.assertEqual(problems(99, ("a.h", "Print(x);")), "")
        self.assertIn("has no reason", problems(99, ("a.h", "Vote();")))
        self.assertIn("has no reason", problems(99, ("b.h", "Print(x);")))

    def test_reasons_do_not_lower_the_bar(self):
        self.assertIn("less than 97 %", problems(30, ("a.h", "Print(x);")))

    def test_a_subject_without_counters_fails(self):
        self.assertIn("no line has a counter", problems(0))

    def test_a_list_of_lines_begins_with_its_reason(self):
        with self.assertRaises(ValueError):
            audit.read_reasons("a.h: Print(\n")


if __name__ == "__main__":
    unittest.main()
