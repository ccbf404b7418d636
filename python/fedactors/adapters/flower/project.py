"""A Flower app's pyproject.toml."""

from __future__ import annotations

import functools
import importlib
import os
import sys
from typing import Any, Mapping

from ..._errors import warn_once
from .._errors import AdapterError


def flattened(values: Mapping[str, Any], prefix: str = "") -> dict[str, Any]:
    """Flattens nested keys with dots, as Flower does."""
    flat: dict[str, Any] = {}
    for key, value in values.items():
        flat.update(flattened(value, f"{prefix}{key}.") if isinstance(value, Mapping) else {f"{prefix}{key}": value})
    return flat


class Project:
    def __init__(self, path: str) -> None:
        toml = importlib.import_module("tomllib" if sys.version_info >= (3, 11) else "tomli")
        self._name = os.path.basename(path)
        try:
            with open(path, "rb") as file:
                app = toml.load(file).get("tool", {}).get("flwr", {}).get("app", {})
        except ValueError as error:
            raise AdapterError(f"{self._name} is not a TOML file: {error}. Set model.script to the app's "
                               "pyproject.toml") from None
        self._components, self._config = app.get("components", {}), flattened(app.get("config", {}))
        if "clientapp" not in self._components:
            raise AdapterError(f'{self._name} names no client. Add clientapp = "module:app" under [tool.flwr.app.components]')
        if os.path.isdir(sources := os.path.join(os.path.dirname(path), "src")):
            sys.path.append(sources)

    def run_config(self, settings: Mapping[str, Any], own: Mapping[str, Any]) -> dict[str, Any]:
        """Returns the app's configuration with the settings applied. `own` are the site's settings, which need no declaration."""
        config = dict(self._config)
        for key, value in settings.items():
            if key not in config and key not in own:
                known = ", ".join(self._config) or "nothing"
                warn_once(f"model.settings.{key} is passed to the app, but {self._name} does not declare it (declared: {known}).")
            config[key] = float(value) if type(value) is int and isinstance(config.get(key), float) else value
        return config

    def load(self, component: str) -> Any:
        """Imports the clientapp or serverapp; None if the project has none."""
        if component not in self._components:
            return None
        reference = self._components[component]
        module, _, attribute = str(reference).partition(":")
        wrong = AdapterError(f'{self._name} has {component} = "{reference}", which does not exist. Write it as "module:object"')
        try:
            imported = importlib.import_module(module)
        except ModuleNotFoundError as error:
            if f"{module}.".startswith(f"{error.name}."):
                raise wrong from None
            raise
        try:
            return functools.reduce(getattr, attribute.split("."), imported)
        except AttributeError:
            raise wrong from None
