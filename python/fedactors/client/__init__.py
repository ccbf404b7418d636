"""Starts and follows runs from a notebook or a script, through the command line (docs/guides/python.md#work-from-a-notebook)."""

from ._cluster import Cluster, ClusterRun, connect
from ._local import LocalRun, check, run, start
from ._program import FedActorsError
from ._run import Run

__all__ = ["Cluster", "ClusterRun", "FedActorsError", "LocalRun", "Run", "check", "connect", "run", "start"]
