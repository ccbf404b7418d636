"""Runs a script in a thread that alternates with the task loop, so that only one of them runs at a time."""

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

    #: NVFlare's name for the task: train or validate.
    name: str
    site: str
    #: Builds the FLModel when the script first receives it.
    open: Callable[[], Any]
    #: Consumes the FLModel that the script sends.
    close: Callable[[Any], None]
    received: Any = None
    is_sent: bool = False
    #: The values passed to tracking writers, by name.
    logged: dict[str, list[float]] = field(default_factory=dict)


class Exchange:
    def __init__(self, script: str) -> None:
        self._script = script
        self._requests: queue.Queue[Request] = queue.Queue()
        self._outcomes: queue.Queue[BaseException | None] = queue.Queue()
        self._is_running = False
        self._request: Request | None = None

    def ask(self, request: Request) -> None:
        """Runs a task. Returns when the script has responded and waits for the next task, or has exited; re-raises its errors."""
        if self._is_running:
            self._requests.put(request)
        else:
            # A script without a loop serves one task and is restarted for the next, as in NVFlare.
            self._is_running, self._request = True, request
            threading.Thread(target=self._run, name="script", daemon=True).start()
        if (error := self._outcomes.get()) is not None:
            raise error

    @property
    def request(self) -> Request:
        """The task that the script is working on or has just responded to."""
        if self._request is None:
            raise AdapterError(
                "a module of the script uses the Client API at import time, before there is a task. Move the call into the "
                "script itself or into a function"
            )
        return self._request

    def pending(self) -> Request:
        """Returns the task that awaits a response. The script blocks here between tasks."""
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
