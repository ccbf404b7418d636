"""The sites that this process trains for: their announced example counts, and how they are isolated from each other."""

from __future__ import annotations

import contextlib
import math
import re
from typing import Any

from . import _fork
from . import _session as session
from ._batches import SiteData
from ._leftovers import Leftovers, script_frames, script_modules

# Within these limits, every simulated site keeps its own process, as it would on a cluster.
SITES_MAX, VALUES_MAX = 16, 1 << 27
#: The assumed number of examples if it is unknown and only an estimate is needed, as for simulated training times.
EXAMPLES_ASSUMED = 100


class Sites:
    """Decides whether a simulated site must keep its process between tasks."""

    def __init__(self, trained: Any, model: Any) -> None:
        self.is_of_site = is_of_site()
        self._forks = _fork.Forks() if session.is_shared and not self.is_of_site and _fork.is_safe() else None
        values = sum(math.prod(shape) for _, shape in trained.shapes())
        # Without forks, each process also has its own copy of the frozen tensors.
        held = sum(p.numel() for p in model.parameters()) if self._forks is None and hasattr(model, "parameters") else values
        are_few = session.centres <= SITES_MAX and session.centres * held <= VALUES_MAX and not _fork.uses_gpu()
        self._leftovers = None
        if session.is_shared and not self.is_of_site and not are_few:
            loaded = [tensor for _, tensor in trained.tensors] if hasattr(trained, "torch") else [model]
            self._leftovers = Leftovers([*loaded, *(model.values() if isinstance(model, dict) else ())])

    def describe(self) -> dict[str, Any]:
        return {"has_state": True, "forks": self._forks is not None, "is_of_site": self.is_of_site}

    def fork(self, text: dict[str, Any]) -> int:
        assert self._forks is not None
        return self._forks.fork(text)

    def end_task(self) -> bool:
        """Returns whether the task left no state in this process that the site's next task needs."""
        if self._forks is not None:
            self._forks.note_imports()
        return self._leftovers is not None and not session.keeps_process and not self._leftovers.exist()


def is_of_site() -> bool:
    return session.is_shared and bool(session.read & {"site", "centre"})


def announce_examples(data: Any) -> dict[str, Any]:
    """Returns each site's example count, and whether a task may report a higher one, which needs headroom in the sums."""
    if data is None and session.features:
        return {"examples": [], "counts_later": _calls_count()}
    if session.start.get("needs_only_model") and callable(data):
        # The researcher's machine has no site's data.
        return {"examples": [], "counts_later": True}
    if session.is_shared and not is_of_site():
        sizes = [SiteData(data, centre).size for centre in range(session.centres)]
    else:
        sizes = [SiteData(data, session.start.get("centre", 0)).size] * session.centres
    return {
        "examples": [EXAMPLES_ASSUMED if size is None else size for size in sizes],
        "counts_later": None in sizes or is_of_site() or _calls_count(),
    }


def _calls_count() -> bool:
    """Whether the script's source calls task.count. If this misses a call, a count above the data's size is refused."""
    files = {frame.f_code.co_filename for frame in script_frames()} | {str(module.__file__) for module in script_modules()}
    for name in files:
        with contextlib.suppress(OSError), open(name, errors="replace") as file:
            text = file.read()
            names = "|".join([r"\w*task", *re.findall(r"for\s+(\w+)\s+in\s+[\w.]*tasks\b", text)])
            if re.search(rf"\b({names})\.count\b", text):
                return True
    return False
