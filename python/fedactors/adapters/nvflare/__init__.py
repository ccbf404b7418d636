"""model.kind = nvflare: runs a script that was written for NVFlare's Client API."""

from __future__ import annotations

from typing import Any


def serve(script: str, options: dict[str, Any]) -> None:
    from .script import Script

    Script(script, options).serve()
