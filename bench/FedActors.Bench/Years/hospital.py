"""A made-up hospital's patients, and its monthly exports."""

import csv
import math
import random
from dataclasses import dataclass, field
from pathlib import Path

Row = dict[str, object]
COLUMNS = ["age", "bmi", "creatinine", "ward", "readmitted"]
DAMAGES = ["renamed column", "swapped labels", "other unit", "cut off", "shuffled labels", "empty column"]


def draw_patient(draws: random.Random) -> tuple[Row, float]:
    """Returns a row and its true risk."""
    age, bmi, creatinine = draws.randint(30, 90), round(draws.gauss(27, 4.5), 1), round(draws.lognormvariate(0, 0.3), 2)
    ward = draws.choice(["heart", "lung", "surgery"])
    margin = -1.4 + (age - 60) / 25 + 1.6 * ((age > 62) != (ward == "heart")) + 1.5 * (creatinine > 1.15 and bmi > 27)
    risk = 1 / (1 + math.exp(-margin))
    return dict(zip(COLUMNS, [age, bmi, creatinine, ward, "yes" if draws.random() < risk else "no"], strict=True)), risk


def write_rows(path: Path, rows: list[Row]) -> None:
    with path.open("w", newline="", encoding="utf-8") as file:
        writer = csv.DictWriter(file, list(rows[0]))
        writer.writeheader()
        writer.writerows(rows)


def damage_rows(rows: list[Row], damage: str, draws: random.Random) -> list[Row]:
    if damage == "renamed column":
        return [{("krea" if name == "creatinine" else name): cell for name, cell in row.items()} for row in rows]
    if damage == "swapped labels":
        return [row | {"readmitted": "no" if row["readmitted"] == "yes" else "yes"} for row in rows]
    if damage == "other unit":
        return [row | {"creatinine": round(88.4 * float(str(row["creatinine"])))} for row in rows]
    if damage == "cut off":
        return rows[:len(rows) // 3]
    if damage == "shuffled labels":
        return [row | {"readmitted": other["readmitted"]} for row, other in zip(rows, draws.sample(rows, len(rows)), strict=True)]
    return [row | {"age": ""} for row in rows]


@dataclass
class Hospital:
    """Every export has a stamp and a new order. Ages rise in December, and a few rows are withdrawn or corrected."""

    name: str
    patients: int
    admissions: int
    has_key: bool
    draws: random.Random
    rows: list[Row] = field(default_factory=list)
    admitted: int = 0

    def export(self, folder: Path, month: int, damage: str | None = None) -> None:
        self.advance(month)
        rows = [row | {"exported": f"2027-{month:02}-01"} for row in self.draws.sample(self.rows, len(self.rows))]
        write_rows(folder / f"{self.name}.csv", damage_rows(rows, damage, self.draws) if damage else rows)

    def advance(self, month: int) -> None:
        count = self.draws.randint(self.admissions // 2, self.admissions) if self.rows else self.patients
        if month == 12:
            self.rows = [row | {"age": int(str(row["age"])) + 1} for row in self.rows]
        if self.rows and self.draws.random() < 0.3:
            self.rows.pop(self.draws.randrange(len(self.rows)))
        if self.rows and self.draws.random() < 0.3:
            self.draws.choice(self.rows)["bmi"] = draw_patient(self.draws)[0]["bmi"]
        for _ in range(count):
            self.admitted += 1
            key: Row = {"stay": f"S{self.admitted:06}"} if self.has_key else {}
            self.rows.append(key | draw_patient(self.draws)[0])
