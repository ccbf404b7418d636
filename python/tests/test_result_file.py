"""The notebook package replaces a user's file."""

from __future__ import annotations

import os
import sys
import unittest
from pathlib import Path
from unittest import mock

from built_program import InFolder

from fedactors.client._program import FedActorsError
from fedactors.client._result_file import copy_whole

NAME = "system.posix_acl_access"
# The owner reads and writes, and user 65534 reads. The group and others have no access.
SERVICE_READS = bytes.fromhex("02000000 01000600ffffffff 02000400feff0000 04000000ffffffff 10000400ffffffff 20000000ffffffff")


@unittest.skipUnless(sys.platform == "linux", "Only Linux has these access lists.")
class ReplacedFileTests(InFolder):
    def setUp(self) -> None:
        super().setUp()
        Path("new").write_text("new")
        Path("model").write_text("old")
        try:
            os.setxattr("model", NAME, SERVICE_READS)
        except OSError:
            self.skipTest("This file system has no access lists.")

    def test_a_replaced_file_keeps_its_access_list(self) -> None:
        copy_whole(Path("new"), Path("model"))
        self.assertEqual(("new", SERVICE_READS), (Path("model").read_text(), os.getxattr("model", NAME)))

    def test_a_file_whose_access_cannot_be_kept_stays(self) -> None:
        with mock.patch("os.setxattr", side_effect=PermissionError), self.assertRaisesRegex(FedActorsError, "not replaced"):
            copy_whole(Path("new"), Path("model"))
        self.assertEqual(("old", ["model", "new"]), (Path("model").read_text(), sorted(os.listdir())))
