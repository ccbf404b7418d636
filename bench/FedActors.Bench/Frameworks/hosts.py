"""Runs an app with its framework's own server code. Only the transport is replaced, by calls within this process."""

import copy
import importlib
import queue
import runpy
import threading
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest import mock

import numpy
import torch

SITES = 3


def run_flower(module: str) -> list[Any]:
    """Returns the final arrays, in the order of the network's state."""
    import flwr.server
    from flwr.common import Context, RecordDict, parameters_to_ndarrays

    identity = importlib.import_module("flwr.supercore.task_identity").TaskIdentity
    identity.run_id = identity.task_id = identity.node_id = 1
    app, nodes = importlib.import_module(module), list(range(2, 2 + SITES))

    def create_context(node: int) -> Any:
        return Context(run_id=1, node_id=node, node_config={"partition-id": node - 2}, state=RecordDict(), run_config={})

    def deliver(messages: Any, timeout: float | None = None) -> list[Any]:
        return [app.client(copy.deepcopy(each), create_context(each.metadata.dst_node_id)) for each in messages]

    servers, fit, context = [], flwr.server.Server.fit, create_context(1)
    with mock.patch.object(flwr.server.Server, "fit", lambda self, **given: servers.append(self) or fit(self, **given)):
        app.server(SimpleNamespace(get_node_ids=lambda: nodes, send_and_receive=deliver, run=SimpleNamespace(run_id=1)), context)
    return list(parameters_to_ndarrays(servers[0].parameters) if servers else context.state["result"].to_numpy_ndarrays())


class Site(threading.Thread):
    """A script, with the calls of the Client API that reach its server."""

    def __init__(self, script: Path, number: int) -> None:
        super().__init__(name=f"site-{number}", daemon=True)
        self.script, self.task = script, None
        self.tasks: queue.Queue[Any] = queue.Queue()
        self.results: queue.Queue[Any] = queue.Queue()

    def run(self) -> None:
        exec(compile(self.script.read_text(), self.script, "exec"), {})

    def is_running(self) -> bool:
        self.results.put("ready")
        self.task = self.tasks.get()
        return self.task is not None


def run_nvflare(folder: Path, first: dict[str, Any]) -> dict[str, Any]:
    """Returns the global model that the job's controller saves last."""
    import nvflare.client as flare
    from nvflare.apis.fl_context import FLContext

    def get_site() -> Any:
        return threading.current_thread()

    def send_model(data: Any, callback: Any, **ignored: Any) -> None:
        for site in sites:
            task = copy.deepcopy(data)
            task.params = {name: torch.as_tensor(value) for name, value in task.params.items()}
            site.tasks.put(task)
            result = site.results.get(timeout=60)
            site.results.get(timeout=60)
            result.params = {name: value.numpy() for name, value in result.params.items()}
            result.meta["client_name"] = site.name
            callback(result)

    controller, saved = runpy.run_path(str(folder / "job.py"))["controller"], []
    controller.model = {name: numpy.array(value) for name, value in first.items()}
    controller.fl_ctx, controller.send_model = FLContext(), send_model
    controller.save_model = lambda model: saved.append(copy.deepcopy(model.params))
    for name in ("info", "warning", "event", "fire_event_with_data", "get_num_standing_tasks"):
        setattr(controller, name, lambda *arguments, **options: None)
    controller.sample_clients = lambda count: [site.name for site in sites]
    calls = {
        "init": lambda: None,
        "get_site_name": lambda: get_site().name,
        "is_running": lambda: get_site().is_running(),
        "receive": lambda: get_site().task,
        "send": lambda model: get_site().results.put(model),
    }
    sites = [Site(folder / "app_script.py", number) for number in range(1, SITES + 1)]
    with mock.patch.multiple(flare, **calls):
        for site in sites:
            site.start()
            site.results.get(timeout=60)
        controller.run()
        for site in sites:
            site.tasks.put(None)
    return dict(saved[-1])
