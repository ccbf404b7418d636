"""The fedactors package as one file, to copy next to a script. The build appends the package's modules in Base64."""

import base64
import importlib.abc
import importlib.util
import os
import sys


class Modules(importlib.abc.MetaPathFinder, importlib.abc.SourceLoader):
    def __init__(self, path):
        self.root, self.sources = path, {}
        with open(path, encoding="utf-8") as file:
            for _, name, text in (line.split() for line in file if line.startswith("#: ")):
                self.sources[f"{path}/fedactors/{name.replace(os.sep, '/')}"] = base64.b64decode(text.lstrip("-"))

    def find_spec(self, fullname, path=None, target=None):
        return importlib.util.spec_from_loader(fullname, self) if self.get_filename(fullname) else None

    def get_filename(self, fullname):
        stem = f"{self.root}/{fullname.replace('.', '/')}"
        return next((name for name in (f"{stem}/__init__.py", f"{stem}.py") if name in self.sources), None)

    def get_data(self, path):
        return self.sources[path]


# The import statement returns whatever has this name in sys.modules afterwards.
sys.meta_path.insert(0, Modules(__file__))
sys.modules.pop("fedactors", None)
importlib.import_module("fedactors")
