"""Runs the tests in this folder for ./fedactors test, with the filters, summary and exit codes of the .NET test runner."""

from __future__ import annotations

import argparse
import fnmatch
import os
import sys
import time
import unittest
from collections.abc import Iterator
from pathlib import Path

FAILED, NOTHING_SELECTED = 2, 8


def flatten(suite: unittest.TestSuite) -> Iterator[unittest.TestCase]:
    for test in suite:
        yield from flatten(test) if isinstance(test, unittest.TestSuite) else [test]


def matches(name: str, patterns: list[str]) -> bool:
    return any(fnmatch.fnmatchcase(name.lower(), pattern.lower()) for pattern in patterns)


def is_selected(name: str, included: list[str], excluded: list[str]) -> bool:
    return (not included or matches(name, included)) and not matches(name, excluded)


class Result(unittest.TestResult):
    """Counts successes directly, because testsRun omits failed or skipped class set-ups and a test may fail several subtests."""

    def __init__(self) -> None:
        super().__init__()
        self.passed: list[str] = []
        self._last_end = time.monotonic()

    def stopTest(self, test: unittest.TestCase) -> None:
        super().stopTest(test)
        self._last_end = time.monotonic()

    def addSuccess(self, test: unittest.TestCase) -> None:
        self.passed.append(f"passed {test.id()} ({time.monotonic() - self._last_end:.1f}s)")


def main() -> int:
    parser = argparse.ArgumentParser(allow_abbrev=False)
    parser.add_argument("--filter-class", action="append", default=[])
    parser.add_argument("--filter-method", action="append", default=[])
    parser.add_argument("--filter-not-class", action="append", default=[])
    parser.add_argument("--filter-not-method", action="append", default=[])
    filters, others = parser.parse_known_args()
    if any(word.startswith("--filter") for word in others):
        return NOTHING_SELECTED

    folder = Path(__file__).resolve().parent
    sys.path.insert(1, str(folder.parent))
    os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, [str(folder.parent), os.environ.get("PYTHONPATH")]))
    os.environ.setdefault("OMP_NUM_THREADS", "1")
    selected = [
        test
        for test in flatten(unittest.defaultTestLoader.discover(str(folder)))
        if is_selected(test.id().rpartition(".")[0], filters.filter_class, filters.filter_not_class)
        and is_selected(test.id(), filters.filter_method, filters.filter_not_method)
    ]
    if not selected:
        return NOTHING_SELECTED

    result = Result()
    result.buffer = True
    unittest.TestSuite(selected).run(result)
    failures = [*result.errors, *result.failures, *((test, "It was expected to fail.") for test in result.unexpectedSuccesses)]
    print(*result.passed, sep="\n")
    for outcome, entries in (("skipped", result.skipped), ("failed", failures)):
        for test, text in entries:
            print(f"{outcome} {test.id()}", *text.splitlines(), sep="\n  ")
    print("Test run summary:")
    print(f"  total: {len(result.passed) + len(failures) + len(result.skipped)}")
    print(f"  failed: {len(failures)}\n  succeeded: {len(result.passed)}\n  skipped: {len(result.skipped)}")
    return FAILED if failures else 0


if __name__ == "__main__":
    sys.exit(main())
