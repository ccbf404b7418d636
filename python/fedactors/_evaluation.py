"""Built-in evaluation: loss and accuracy."""

from __future__ import annotations

import array
import math
from typing import Any


def measure(model: Any, sets: list[Any], wants_answers: bool) -> tuple[dict[str, Any], bytes]:
    examples, loss, right, answers, width = 0, 0.0, 0, array.array("f"), 0
    is_class = False
    for data in sets:
        parts = (
            [data]
            if not isinstance(data, tuple)
            else [[(data[0][at : at + 1024], data[1][at : at + 1024]) for at in range(0, len(data[1]), 1024)]]
        )
        for x, y in (batch for part in parts for batch in part):
            made, truth = model.answers(x, y)
            for row, true in zip(made, truth):
                examples += 1
                is_class = not isinstance(true, list)
                if is_class:
                    width = len(row)
                    loss -= math.log(max(row[true], 1e-30)) if row[true] == row[true] else math.nan
                    right += row[true] == max(row)
                else:
                    loss += sum((a - b) ** 2 for a, b in zip(row, true)) / len(row)
                if wants_answers:
                    answers.extend([true, *row] if is_class else [*true, *row])
    mean = loss / examples if examples else math.nan
    return {
        "examples": examples,
        "loss": mean if math.isfinite(mean) else None,
        "accuracy": right / examples if is_class else None,
        "classes": width if is_class else 0,
    }, answers.tobytes()
