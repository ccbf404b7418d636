"""Starts and follows runs from Python, in a notebook or a script (docs/PYTHON.md). It calls the command line to do so."""

from ._cluster import Cluster, ClusterRun, connect
from ._local import LocalRun, check, run, start
from ._program import FedActorsError
from ._run import Run

__all__ = ["Cluster", "ClusterRun", "FedActorsError", "LocalRun", "Run", "check", "connect", "run", "start"]
