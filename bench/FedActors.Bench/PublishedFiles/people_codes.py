"""Measures `fedactors bench people-codes`: which planted codes of people leave a site. Prints its rows as JSON."""

import csv
import json
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from random import Random
from typing import NamedTuple

from attempts import SECONDS_MAX, find_free_port
from figures import Figure, create_figure
from people_formats import FORMATS

SITES = ("north", "south", "west")
ROWS = 1500
HEADINGS = {name: f"field_{chr(97 + at // 26)}{chr(97 + at % 26)}" for at, name in enumerate(FORMATS)}


class Scenario(NamedTuple):
    name: str
    people: int
    # This many of a site's people, or their namesakes, are at every site.
    shared: int


LONG_LISTS = Scenario("40 people at each site", 40, 0)
SHORT_LISTS = Scenario("8 people at each site", 8, 0)
SCENARIOS = (LONG_LISTS, Scenario("40 people whom all sites share", 40, 40), Scenario("40 people, 8 with namesakes", 40, 8),
             SHORT_LISTS, Scenario("8 people whom all sites share", 8, 8))


def draw_people(name: str, scenario: Scenario) -> dict[str, list[str]]:
    random, own = Random(name), scenario.people - scenario.shared
    values = list({value.lower(): value for value in (FORMATS[name](random, number + 1) for number in range(2000))}.values())
    people = {site: values[:scenario.shared] + values[scenario.shared + at * own:][:own] for at, site in enumerate(SITES)}
    for listed in people.values():
        random.shuffle(listed)
    return people


def write_tables(folder: Path, people: dict[str, dict[str, list[str]]]) -> None:
    """A person's share of the rows is proportional to 1/rank."""
    for site in SITES:
        random = Random(site)
        columns = {HEADINGS[name]: random.choices(own[site], [1 / (rank + 1) for rank in range(len(own[site]))], k=ROWS)
                   for name, own in people.items()}
        doses = [random.uniform(0, 1) for _ in range(ROWS)]
        columns["dose"] = [f"{dose:.3f}" for dose in doses]
        columns["ill"] = ["yes" if random.random() < dose else "no" for dose in doses]
        with (folder / f"{site}.csv").open("w", encoding="utf-8", newline="") as file:
            csv.writer(file).writerows([list(columns), *zip(*columns.values())])


def train(program: list[str], folder: Path, is_local: bool) -> None:
    """A kit that gets its table after init has no evidence from other files, like that of an invited site."""
    def run(*arguments: str) -> None:
        ended = subprocess.run(
            [*program, *arguments], cwd=folder, capture_output=True, encoding="utf-8", timeout=SECONDS_MAX, check=False)
        if ended.returncode != 0:
            raise SystemExit(f"{arguments[0]} failed:\n{ended.stderr}{ended.stdout}")

    sites = [f"{site}={site}.csv" if is_local else site for site in SITES]
    run("init", "--to", "study", "--port", str(find_free_port()), *sites, "--label", "ill", "--model", "trees",
        "--set", "model.trees.count=2")
    for site in () if is_local else SITES:
        shutil.copy(folder / f"{site}.csv", folder / "study" / "kits" / site / "data.csv")
    run("up", "study", "--exit-when-run-ends")


def list_sent(folder: Path) -> Iterator[str]:
    """Yields the columns of which a site has sent values, or which it has offered as numbers."""
    for site in SITES:
        for line in (folder / "study" / "kits" / site / "state" / "site-log.jsonl").read_text("utf-8").splitlines():
            entry = json.loads(line)
            columns = entry["values"].get("columns", []) if entry["kind"] == "columns" else []
            yield from (column["name"] for column in columns if column.get("words") != [] and "passedOver" not in column)


def read_received(folder: Path) -> str:
    """Returns the seed node's store and the results. JSON may have escaped the values in them."""
    files = [*(folder / "study" / "kits" / "seed-1").rglob("*"), *(folder / "study" / "results").rglob("*")]
    return "".join(file.read_bytes().decode("utf-8", "replace") for file in files if file.is_file()).lower()


def measure(program: list[str], scenario: Scenario, is_local: bool) -> Figure:
    people = {name: draw_people(name, scenario) for name in FORMATS}
    with tempfile.TemporaryDirectory(prefix="fedactors-people-") as temporary:
        folder = Path(temporary)
        write_tables(folder, people)
        train(program, folder, is_local)
        sent, received = set(list_sent(folder)), read_received(folder)

    def is_received(name: str) -> bool:
        values = (value for own in people[name].values() for value in own)
        return any(json.dumps(value, ensure_ascii=escapes).lower() in received for value in values for escapes in (False, True))

    leaked = [name for name in FORMATS if HEADINGS[name] in sent or is_received(name)]
    mark = {"atMost": 0} if scenario == LONG_LISTS or (scenario == SHORT_LISTS and not is_local) else {}
    host = "local init" if is_local else "sites alone"
    what = f"{scenario.name}, {host}: formats that leave, of {len(FORMATS)}"
    return create_figure(what, len(leaked), "formats", leaked, **mark)


def main() -> None:
    programs = [["dotnet", str(Path(build).resolve())] for build in sys.argv[1:]]
    print(json.dumps([[measure(program, scenario, is_local) for scenario in SCENARIOS for is_local in (True, False)]
                      for program in programs], indent=1))


if __name__ == "__main__":
    main()
