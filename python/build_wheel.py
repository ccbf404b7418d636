"""Builds the wheel with only the standard library, so that neither pip nor ./fedactors pack has to download a build tool.

Usage: build_wheel.py FOLDER [VERSION]. This module is also the PEP 517 build backend in pyproject.toml.
"""

from __future__ import annotations

import base64
import hashlib
import io
import re
import sys
import tarfile
import zipfile
from pathlib import Path

HERE = Path(__file__).resolve().parent


def project_field(name: str) -> str:
    """Returns a string field of [project]. A regular expression is used because tomllib needs Python 3.11."""
    return re.findall(rf'^{name} = "(.*)"$', (HERE / "pyproject.toml").read_text("utf-8"), re.MULTILINE)[0]


def python_version(version: str) -> str:
    """Converts a NuGet version to PEP 440: 1.0.0-rc.1 becomes 1.0.0rc1, and 1.0.0-nightly7 becomes 1.0.0.dev0+nightly7."""
    found = re.fullmatch(r"(\d+(?:\.\d+)*)(?:-([0-9a-z.-]+))?(?:\+[0-9a-z.-]+)?", version.lower())
    if found is None:
        raise SystemExit(f"the version is '{version}'; write it like 1.2.3 or 1.2.3-rc.1.")
    release, label = found.groups()
    if label is None:
        return release
    known = re.fullmatch(r"(alpha|beta|rc)\.?(\d*)", label)
    if known:
        return f"{release}{'rc' if known[1] == 'rc' else known[1][0]}{int(known[2] or 0)}"
    return f"{release}.dev0+{'.'.join(re.findall('[0-9a-z]+', label))}"


def package_files() -> list[Path]:
    return sorted([*HERE.glob("fedactors/**/*.py"), HERE / "fedactors" / "py.typed"])


def metadata(version: str) -> str:
    return (
        f"Metadata-Version: 2.1\nName: fedactors\nVersion: {version}\nSummary: {project_field('description')}\n"
        f"Requires-Python: {project_field('requires-python')}\nClassifier: Typing :: Typed\n"
    )


def write_wheel(folder: str, version: str) -> str:
    info, name = f"fedactors-{version}.dist-info", f"fedactors-{version}-py3-none-any.whl"
    files = {path.relative_to(HERE).as_posix(): path.read_bytes() for path in package_files()}
    files[f"{info}/METADATA"] = metadata(version).encode()
    files[f"{info}/WHEEL"] = b"Wheel-Version: 1.0\nGenerator: fedactors\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
    record = [
        f"{path},sha256={base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b'=').decode()},{len(data)}\n"
        for path, data in files.items()
    ]
    files[f"{info}/RECORD"] = "".join([*record, f"{info}/RECORD,,\n"]).encode()
    Path(folder).mkdir(parents=True, exist_ok=True)
    with zipfile.ZipFile(Path(folder, name), "w") as wheel:
        for path, data in files.items():
            # ZipInfo has a fixed date, so the same sources give the same wheel.
            entry = zipfile.ZipInfo(path)
            entry.external_attr = 0o100644 << 16
            wheel.writestr(entry, data, zipfile.ZIP_DEFLATED)
    return name


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    return write_wheel(wheel_directory, project_field("version"))


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    stem = f"fedactors-{project_field('version')}"
    with tarfile.open(Path(sdist_directory, f"{stem}.tar.gz"), "w:gz") as archive:
        for path in [*package_files(), HERE / "pyproject.toml", HERE / "build_wheel.py"]:
            archive.add(path, f"{stem}/{path.relative_to(HERE).as_posix()}")
        text, entry = metadata(project_field("version")).encode(), tarfile.TarInfo(f"{stem}/PKG-INFO")
        entry.size = len(text)
        archive.addfile(entry, io.BytesIO(text))
    return f"{stem}.tar.gz"


if __name__ == "__main__":
    print(Path(sys.argv[1], write_wheel(sys.argv[1], python_version(sys.argv[2]) if sys.argv[2:] else project_field("version"))))
