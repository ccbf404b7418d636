"""Makes `import fedactors` work if the package's own folder is on sys.path, as scripts for earlier releases arrange."""

import importlib.util
import os
import sys

if __name__ == "fedactors":
    _spec = importlib.util.spec_from_file_location(__name__, os.path.join(os.path.dirname(__file__), "__init__.py"))
    assert _spec is not None and _spec.loader is not None
    sys.modules[__name__] = importlib.util.module_from_spec(_spec)
    _spec.loader.exec_module(sys.modules[__name__])
