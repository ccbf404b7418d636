"""The commands with which FedActors and Flower's two engines run the app of beside-flower, all on the loopback interface."""
import json
import os
import shutil
import socket
import subprocess
import sys
import time
from pathlib import Path

PROJECT = """
[project]
name = "beside"
version = "1.0.0"
[tool.flwr.app]
publisher = "fedactors"
[tool.flwr.app.components]
serverapp = "beside_app:server"
clientapp = "beside_app:client"
"""


def free_address() -> str:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{probe.getsockname()[1]}"


def write_app() -> None:
    Path("app").mkdir()
    shutil.copy(Path(__file__).with_name("beside_app.py"), "app")
    Path("app/pyproject.toml").write_text(PROJECT)


class Engine:
    def server(self) -> list[str]:
        raise NotImplementedError

    def site(self, number: int) -> list[str]:
        raise NotImplementedError

    def await_server(self) -> None:
        """Returns when the sites may start."""

    def submit(self) -> None:
        """Starts the run, unless the server does that itself."""


class FedActors(Engine):
    """Has the settings of init, but no masks, because Flower has none here either. The fifth site is not awaited."""

    def __init__(self, cli: str, seed: str, node: str) -> None:
        self._seed, self._node = seed, node
        settings = [f"trainer.python={json.dumps(sys.executable)}", "run.members-expected=4", "aggregation.encryption=none"]
        subprocess.run(
            ["dotnet", cli, "init", "--to", "first", "--port", free_address().split(":")[1], "--model", "app",
             *(word for setting in settings for word in ("--set", setting)), *(f"site-{number}" for number in range(5))],
            check=True, stdout=subprocess.DEVNULL)

    def server(self) -> list[str]:
        return ["dotnet", self._seed, "--kit", "first/kits/seed-1"]

    def site(self, number: int) -> list[str]:
        return ["dotnet", self._node, "--kit", f"first/kits/site-{number}"]


class PlainServer(Engine):
    def __init__(self) -> None:
        self._address = free_address()

    def server(self) -> list[str]:
        return [sys.executable, "app/beside_app.py", "server", self._address]

    def site(self, number: int) -> list[str]:
        return [sys.executable, "app/beside_app.py", "site", self._address]

    def await_server(self) -> None:
        host, port = self._address.split(":")
        for _ in range(600):
            with socket.socket() as probe:
                if probe.connect_ex((host, int(port))) == 0:
                    return
            time.sleep(0.1)
        raise TimeoutError("Flower's server does not listen.")


class SuperLink(PlainServer):
    """Keeps its state in a database, so that it can know the run after a restart."""

    def __init__(self) -> None:
        super().__init__()
        self._control, self._apps = free_address(), free_address()
        os.environ["PATH"] = f"{os.path.dirname(sys.executable)}{os.pathsep}{os.environ['PATH']}"
        os.environ["FLWR_HOME"] = str(Path("flwr").absolute())
        Path("flwr").mkdir()
        Path("flwr/config.toml").write_text(
            f'[superlink]\ndefault = "own"\n[superlink.own]\naddress = "{self._control}"\ninsecure = true\n')

    def server(self) -> list[str]:
        return ["flower-superlink", "--insecure", "--database", "state.db", "--fleet-api-address", self._address,
                "--control-api-address", self._control, "--serverappio-api-address", self._apps]

    def site(self, number: int) -> list[str]:
        return ["flower-supernode", "--insecure", "--superlink", self._address, "--clientappio-api-address", free_address()]

    def submit(self) -> None:
        subprocess.run(["flwr", "run", "app", "own"], check=True, stdout=subprocess.DEVNULL)
