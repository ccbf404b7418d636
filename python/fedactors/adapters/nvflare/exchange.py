"""Runs a script in a thread and takes turns with it: either the script runs or the task loop, never both."""

from __future__ import annotations

import os
import queue
import runpy
import threading
from dataclasses import dataclass, field
from typing import Any, Callable

from .._errors import AdapterError


@dataclass
class Request:
    """One task of the script."""

    #: NVFlare's name of it: train or validate.
    name: str
    site: str
    #: Makes the FLModel, when the script first asks for it.
    open: Callable[[], Any]
    #: Takes the FLModel that the script sends.
    close: Callable[[Any], None]
    received: Any = None
    is_sent: bool = False
    #: The numbers that tracking writers were given, by name.
    logged: dict[str, list[float]] = field(default_factory=dict)


class Exchange:
    def __init__(self, script: str) -> None:
        self._script = script
        self._requests: queue.Queue[Request] = queue.Queue()
        self._outcomes: queue.Queue[BaseException | None] = queue.Queue()
        self._is_running = False
        self._request: Request | None = None

    def ask(self, request: Request) -> None:
        """Returns once the script has answered and asks for the next task, or has ended. Raises what the script raises."""
        if self._is_running:
            self._requests.put(request)
        else:
            # A script without a loop serves one task and is started again, as NVFlare does.
            self._is_running, self._request = True, request
            threading.Thread(target=self._run, name="script", daemon=True).start()
        if (error := self._outcomes.get()) is not None:
            raise error

    @property
    def request(self) -> Request:
        """The task that the script works on, or has just answered."""
        if self._request is None:
            raise AdapterError(
                "a module of the script uses the Client API while it is imported, before there is a task. "
                "Move the call into the script itself or into a function"
            )
        return self._request

    def pending(self) -> Request:
        """The task that has no answer yet. The script waits here between tasks."""
        if self.request.is_sent:
            self._outcomes.put(None)
            self._request = self._requests.get()
        return self.request

    def _run(self) -> None:
        outcome: BaseException | None = None
        try:
            runpy.run_path(self._script, run_name="__main__")
        except BaseException as error:
            outcome = None if isinstance(error, SystemExit) and not error.code else error
        if outcome is None and not self.request.is_sent:
            outcome = AdapterError(
                f"{os.path.basename(self._script)} ended without answering its task. "
                "It must call flare.receive() and flare.send(...), usually in `while flare.is_running():`"
            )
        self._is_running = False
        self._outcomes.put(outcome)
