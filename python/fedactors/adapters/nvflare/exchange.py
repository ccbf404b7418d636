"""Runs a script in a thread that alternates with the task loop, so that only one of them runs at a time."""

from __future__ import annotations

import os
import queue
import runpy
import threading
from dataclasses import dataclass, field
from typing import Any, Callable

from .._errors import AdapterError, not_carried_over


@dataclass
class Request:
    """One task of the script."""

    #: NVFlare's name for the task: train or validate.
    name: str
    #: Is called when the script first asks for the task, which ends its set-up.
    begin: Callable[[], None]
    #: Builds the FLModel when the script first receives it.
    open: Callable[[], Any]
    #: Consumes the FLModel that the script sends.
    close: Callable[[Any], None]
    received: Any = None
    is_begun: bool = False
    is_sent: bool = False
    #: The values passed to tracking writers, by name.
    logged: dict[str, list[float]] = field(default_factory=dict)


class Exchange:
    def __init__(self, script: str) -> None:
        self._script = script
        self._requests: queue.Queue[Request | None] = queue.Queue()
        self._outcomes: queue.Queue[BaseException | None] = queue.Queue()
        self._is_running = False
        self._request: Request | None = None
        #: Whether the script gets no more tasks, because the run has ended or the script has called shutdown.
        self.is_closed = False
        #: Whether the script has trained the first round, and has lost no variables since then.
        self.is_set_up = False
        self._tasks_since_start = 0

    def ask(self, request: Request) -> None:
        """Runs a task. Returns when the script has responded and waits for the next task, or has exited; re-raises its errors."""
        if self._is_running:
            self._tasks_since_start += 1
            self._requests.put(request)
        else:
            self._tasks_since_start = 1
            # A script without a loop serves one task and is restarted for the next, as in NVFlare.
            self._is_running, self.is_closed, self._request = True, False, request
            threading.Thread(target=self._run, name="script", daemon=True).start()
        self._wait()

    def finish(self) -> None:
        """Ends the script's loop. Returns when the script has exited; re-raises its errors."""
        if self._is_running:
            self.request.logged.clear()
            self._requests.put(None)
            self._wait()
            if self.request.logged:
                not_carried_over("metrics tracked after the script's loop", "Only the metrics of a task are reported")

    def _wait(self) -> None:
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

    def pending(self) -> Request | None:
        """Returns the task that awaits a response, or None after the last. The script blocks here between tasks."""
        if self.request.is_sent and not self.is_closed:
            self._outcomes.put(None)
            request = self._requests.get()
            self._request, self.is_closed = request or self._request, request is None
        if self.is_closed:
            return None
        if not self.request.is_begun:
            self.request.is_begun = True
            self.request.begin()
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
        if outcome is not None or self._tasks_since_start > 1:
            # Only a script without a loop expects to be started again.
            self.is_set_up = False
        self._is_running = False
        self._outcomes.put(outcome)
