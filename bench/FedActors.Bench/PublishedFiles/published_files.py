"""Measures `fedactors bench published`. Prints its rows as JSON, and each file's outcome on standard error."""

import argparse
import json
import math
import os
import statistics
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import manifest
import trial
from figures import Figure, create_figure
from trial import Outcome

CLOSE_RATIO, FAR_RATIO = 1.02, 1.1
WITHHELD_RATIO, ALLOWED_RATIO = 1.5, 1.01


def find_percent(part: int, whole: int) -> float:
    return 100 * part / whole if whole else math.nan


def list_figures(outcomes: list[Outcome]) -> Iterator[Figure]:
    """A file without a model, or without a ratio of losses, misses the targets on the loss."""
    def describe(each: Outcome) -> str:
        return f"{each.name} {each.ratio:.3f}"

    for what, refusals, mark in ("at the first attempt", 0, 80), ("after one round of answers", 1, 100):
        failed = [each.name for each in outcomes if len(each.refusals) > refusals]
        yield create_figure(f"a model {what}", 100 - find_percent(len(failed), len(outcomes)), "%", failed, atLeast=mark)
    above = [each for each in outcomes if not each.ratio <= CLOSE_RATIO]
    yield create_figure(f"loss at most {CLOSE_RATIO} times that with the right columns",
                        100 - find_percent(len(above), len(outcomes)), "%", map(describe, above), atLeast=90)
    silent = [each for each in above if each.has_model and not each.ratio <= FAR_RATIO and not each.is_warned]
    yield create_figure(f"loss above {FAR_RATIO} times, without a warning that names the column", len(silent), "files",
                        map(describe, silent), atMost=0)
    exposed = [f"{each.name}: {column}" for each in outcomes for column in each.exposed]
    yield create_figure("identifiers that became features or public levels", len(exposed), "columns", exposed, atMost=0)

    tables = [each for each in outcomes if each.has_model and not each.is_series]
    withheld = [f"{each.name}: {column}" for each in tables for column in each.withheld]
    yield create_figure("other columns withheld as people or lists, in ten tables", find_percent(len(withheld), len(tables)) / 10,
                        "columns", withheld, atMost=1)
    counts = [len(each.warnings) for each in tables]
    yield create_figure("warnings for the median table", statistics.median(counts or [math.nan]), "warnings", atMost=3)
    warnings = [warning for each in outcomes for warning in each.warnings]
    false = Counter(warning.kind for warning in warnings if not warning.is_true)
    yield create_figure("false warnings among all", find_percent(false.total(), max(len(warnings), 1)), "%",
                        [f"{false.total()} of {len(warnings)}", *(f"{kind} {count}" for kind, count in false.items())], atMost=10)
    yield from compare_models([each for each in outcomes if not each.is_series])


def compare_models(tables: list[Outcome]) -> Iterator[Figure]:
    """A table without one of the two losses counts as the worst."""
    def compare(what: str, ratios: dict[str, float], has_marks: bool = False) -> Iterator[Figure]:
        median_mark, worst_mark = ({"atMost": most} if has_marks else {} for most in (ALLOWED_RATIO, FAR_RATIO))
        known = {name: math.inf if math.isnan(ratio) else ratio for name, ratio in ratios.items()}
        worst = max(known, key=known.__getitem__)
        notes = (f"{name} {ratio:.3f}" for name, ratio in ratios.items())
        yield create_figure(f"{what}, median", statistics.median(known.values()), "times", notes, **median_mark)
        yield create_figure(f"{what}, worst table", known[worst], "times", [worst], **worst_mark)

    if not tables:
        return
    allowed = {each.name: each.allowed_loss / each.pooled_loss for each in tables}
    yield from compare("auto over the pooled peer", allowed, has_marks=True)
    yield from compare("the default over the pooled peer", {each.name: each.default_loss / each.pooled_loss for each in tables})
    yield from compare("auto over the default", {each.name: each.loss / each.default_loss for each in tables})


def compare_builds(own: list[Outcome], other: list[Outcome]) -> Iterator[Figure]:
    """Compares the tables for which both builds have a model."""
    pairs = [(new, old) for new, old in zip(own, other) if not new.is_series and math.isfinite(new.allowed_loss / old.loss)]
    if not pairs:
        return
    withheld, before = (sum(len(pair[at].withheld) for pair in pairs) for at in (0, 1))
    yield create_figure("other columns withheld at first, over the other clone", withheld / before if before else math.nan,
                        "times", [f"{withheld} and {before} in {len(pairs)} tables"], atMost=WITHHELD_RATIO)
    ratios = {new.name: new.allowed_loss / old.loss for new, old in pairs}
    yield create_figure("loss after the pasted answers over the other clone, mean", statistics.geometric_mean(ratios.values()),
                        "times", [f"{name} {ratio:.3f}" for name, ratio in ratios.items() if abs(ratio - 1) > ALLOWED_RATIO - 1],
                        atMost=ALLOWED_RATIO)


def describe_outcome(outcome: Outcome) -> str:
    return "\n  ".join([
        f"{outcome.name}: loss {outcome.loss:.5g}, {outcome.allowed_loss:.5g} after the pasted answers, "
        f"and {outcome.right_loss:.5g} with the right columns",
        *([] if outcome.is_series else [f"the default has {outcome.default_loss:.5g}, and the peer {outcome.pooled_loss:.5g}"]),
        *(f"refused by {refusal}" for refusal in outcome.refusals),
        *outcome.failures,
        *([f"read otherwise: {', '.join(outcome.misread)}"] if outcome.misread and not outcome.is_series else []),
        *(f"{'true' if warning.is_true else 'false'} warning ({warning.kind}): {warning.text}" for warning in outcome.warnings),
    ])


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("half", choices=["open", "aside"])
    parser.add_argument("data", type=Path, help="the folder that contains the folder of that half")
    parser.add_argument("builds", type=Path, nargs="+", help="FedActors.Cli.dll of this build, and of others to compare")
    parser.add_argument("--only", nargs="+", help="the names of the files to try")
    parser.add_argument("--quick", action="store_true", help="try only the first table and the first series")
    parser.add_argument("--keep", type=Path, help="a new folder that keeps the sites' files, the models and all output")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), help="the number of files to try at a time")
    return parser.parse_args()


def main() -> None:
    arguments = parse_arguments()
    sources = manifest.read_half(arguments.half)
    if unknown := set(arguments.only or []) - {source.name for source in sources}:
        raise SystemExit(f"{arguments.half}.json has no file {', '.join(sorted(unknown))}.")
    sources = [source for source in sources if not arguments.only or source.name in arguments.only]
    if arguments.quick:
        sources = list({bool(source.horizon): source for source in reversed(sources)}.values())
    programs = [["dotnet", str(build.resolve())] for build in arguments.builds]
    with tempfile.TemporaryDirectory(prefix="fedactors-published-") as temporary, ThreadPoolExecutor(arguments.jobs) as pool:
        def try_source(source: manifest.Source) -> list[Outcome]:
            outcomes = trial.try_builds(source, arguments.data / arguments.half, programs, arguments.keep or Path(temporary))
            print("\nanother build, ".join(map(describe_outcome, outcomes)), file=sys.stderr, flush=True)
            return outcomes

        by_build = [list(outcomes) for outcomes in zip(*pool.map(try_source, sources))]
    figures = [list(list_figures(outcomes)) for outcomes in by_build]
    figures[0] += compare_builds(*by_build) if len(by_build) == 2 else []
    print(json.dumps(figures, indent=1))


if __name__ == "__main__":
    main()
