"""Starts a training script. FedActors runs this file by its path, with the script as the first argument."""

import os
import runpy
import sys


def main() -> None:
    sys.argv = sys.argv[1:]
    # The package's parent comes before the script's folder, so that an older copy beside the script is not imported.
    here = os.path.dirname(os.path.abspath(__file__))
    sys.path[:] = [os.path.dirname(here), os.path.dirname(os.path.abspath(sys.argv[0])), *(p for p in sys.path if p != here)]
    runpy.run_path(sys.argv[0], run_name="__main__")


if __name__ == "__main__":
    main()
