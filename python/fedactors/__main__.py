"""Starts a training script. FedActors runs this file by its path, with the script as the first argument."""

import os
import re
import runpy
import sys
import traceback


def main() -> None:
    script = sys.argv[1]
    # Put the package's parent before the script's folder, so that an older copy next to the script is not imported.
    here = os.path.dirname(os.path.abspath(__file__))
    sys.path[:] = [os.path.dirname(here), os.path.dirname(os.path.abspath(script)), *(p for p in sys.path if p != here)]
    if "FEDACTORS_SHARED_FILE" in os.environ:
        # Some Python releases connect data loaders by abstract sockets, which the sandbox denies on older kernels.
        import multiprocessing.util

        vars(multiprocessing.util)["abstract_sockets_supported"] = False
    if "FEDACTORS_ADAPTER" not in os.environ and speaks_protocol(script):
        sys.argv = sys.argv[1:]
        runpy.run_path(script, run_name="__main__")
        return
    # This import takes over standard output, before the script can print anything.
    from fedactors import _session as session
    from fedactors._errors import LACK_EXIT_CODES, MissingModule, find_lack

    sys.argv = session.Arguments([script, *(session.start.get("arguments") or sys.argv[2:])])
    first_process = os.getpid()
    try:
        if "FEDACTORS_ADAPTER" in os.environ:
            from fedactors import adapters

            adapters.run(os.environ.pop("FEDACTORS_ADAPTER"), script)
        else:
            runpy.run_path(script, run_name="__main__")
        code = 0
    except MissingModule as error:
        print(error, file=sys.stderr)
        code = error.EXIT_CODE
    except SystemExit as error:
        code = error.code if isinstance(error.code, int) else int(error.code is not None)
        if code:
            explain(error)
    except Exception as error:
        traceback.print_exc()
        explain(error)
        code = LACK_EXIT_CODES.get(find_lack(error) or "", 1)
    if os.getpid() != first_process:
        # Exit handlers would delete temporary files that the other sites' processes still use.
        os._exit(code)
    sys.exit(code)


def speaks_protocol(script: str) -> bool:
    """Whether the script reads protocol frames from standard input itself.

    If such a script imports fedactors indirectly, the package takes over the pipe at that point.
    """
    with open(script, "rb") as file:
        source = file.read()
    reads_input = re.search(rb"\bstdin\b|\b(read|open|fdopen)\(0\b", source)
    return bool(reads_input) and not re.search(rb"\b(import|from)\b.*\bfedactors\b", source)


def explain(error: BaseException) -> None:
    """Prints a failed script's error, and notifies the node if the cause may be that no run has supplied settings yet."""
    from fedactors import _errors, _pipe
    from fedactors import _session as session

    reason = f"{type(error).__name__}: {error}"
    if isinstance(error, SystemExit):
        reason = f"the script exited with code {error.code}" if isinstance(error.code, int) else str(error.code)
        if not isinstance(error.code, int):
            print(reason, file=sys.stderr)
    elif isinstance(error, KeyError) and "settings" in session.read:
        known = ", ".join(session.settings) or "nothing"
        print(f"{reason}. If that is a setting, add it to model.settings, which has {known}", file=sys.stderr)
    may_pass = session.read & {"settings", "arguments"} and not isinstance(error, (ImportError, SyntaxError))
    if may_pass and session.pipe is not None and session.start.get("is_trial") and not session.is_ready:
        session.pipe.write(_pipe.FAILED, {"reason": reason, "needs_settings": True, **_errors.describe_lack(error)})


if __name__ == "__main__":
    main()
