"""A seed node and invited sites, as processes on this machine."""

import re
import socket
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

PATIENCE_SECONDS = 600
OPERATOR = ["--kit", "first/kits/operator"]


def wait_until(what: str, holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not holds():
        if time.monotonic() > deadline:
            raise TimeoutError(what)
        time.sleep(0.2)


class Federation:
    def __init__(self, program: list[str], folder: Path) -> None:
        self.program, self.folder = program, folder
        self.processes: dict[str, subprocess.Popen[bytes]] = {}

    def run(self, *arguments: str, check: bool = True) -> subprocess.CompletedProcess[str]:
        ended = subprocess.run(
            [*self.program, *arguments], cwd=self.folder, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8",
            timeout=PATIENCE_SECONDS, check=False)
        if check and ended.returncode != 0:
            raise RuntimeError(f"{' '.join(arguments)}: {ended.stderr}")
        return ended

    def spawn(self, name: str, *arguments: str) -> None:
        with (self.folder / f"{name}.log").open("wb") as log:
            self.processes[name] = subprocess.Popen(
                [*self.program, *arguments], cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def read_log(self, name: str) -> str:
        return (self.folder / f"{name}.log").read_text(encoding="utf-8")

    def end(self, name: str) -> None:
        process = self.processes.pop(name)
        process.terminate()
        process.wait()

    def close(self) -> None:
        for name in reversed(list(self.processes)):
            self.end(name)

    def found(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as probe:
            port = probe.getsockname()[1]
        self.run("init", "--to", "first", "--host", "127.0.0.1", "--port", str(port),
                 "--set", f'seed-node.listen="127.0.0.1:{port}"')
        self.spawn("seed", "seed", "--kit", "first/kits/seed-1")
        wait_until("the seed node leads", lambda: "this seed leads" in self.read_log("seed"))

    def invite(self, sites: list[str], options: list[str]) -> None:
        self.spawn("invite", "invite", *sites, "--ca", "first/ca", *OPERATOR)
        wait_until("the invitations", lambda: all(f"fa1,node,{site}," in self.read_log("invite") for site in sites))
        for line, site in dict.fromkeys(re.findall(r"(fa1,node,(\w+),\S+)", self.read_log("invite"))):
            self.spawn(site, "join", line, "--to", f"first/kits/{site}", "--data", f"{site}.csv", "--start", *options)
        wait_until("the sites join", lambda: all("member of the cluster" in self.read_log(site) for site in sites))
        wait_until("the sites connect", lambda: set(sites) <= set(re.findall(r"(\w+) +connected", self.list_members())))
        self.end("invite")

    def list_members(self) -> str:
        return self.run("members", *OPERATOR).stdout
