"""Models go through the pipe in pieces."""

import array
import importlib.util
import json
import os
import struct
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

from fedactors import _pipe, _tensor_stream

# Reads the first `take` bytes of each request, and returns them `times` times.
ECHO = """
from fedactors import _pipe
_pipe.BUFFERED_BYTES_MAX, _pipe.WRITE_BYTES_MIN = 64, 100
pipe = _pipe.Pipe()
while True:
    _, text, numbers, _ = pipe.receive()
    part = numbers.read(text["take"])
    pipe.write(_pipe.TRAINED, {}, _pipe.Outgoing(len(part) * text["times"], (part for _ in range(text["times"]))))
"""


class PipeTests(unittest.TestCase):
    def setUp(self):
        root = os.path.dirname(os.path.dirname(_pipe.__file__))
        self.process = subprocess.Popen([sys.executable, "-c", ECHO], cwd=root, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.addCleanup(self.process.communicate)
        self.send(_pipe.START, {})

    def send(self, kind, text, numbers=b""):
        text = json.dumps(text).encode()
        self.process.stdin.write(struct.pack("<IIQ", kind, len(text), len(numbers)) + text + numbers)
        self.process.stdin.flush()

    def test_numbers_that_are_not_read_do_not_disturb_the_next_frame(self):
        for size, take in [(64, 8), (68, 0), (68, 68), (1000, 40), (3 << 20, 120), (0, 0), (1000, 1000)]:
            numbers = (bytes(range(251)) * (size // 251 + 1))[:size]
            self.send(_pipe.TRAIN, {"take": take, "times": 3}, numbers)
            kind, length, answered = struct.unpack("<IIQ", self.process.stdout.read(16))
            self.assertEqual((_pipe.TRAINED, b"{}"), (kind, self.process.stdout.read(length)))
            self.assertEqual(numbers[:take] * 3, self.process.stdout.read(answered))


class OwnProtocolTests(unittest.TestCase):
    def test_a_script_that_reads_the_frames_itself_keeps_standard_input_and_output(self):
        frame = struct.pack("<IIQ", _pipe.START, 2, 0) + b"{}"
        with tempfile.TemporaryDirectory() as folder:
            script = os.path.join(folder, "train.py")
            with open(script, "w") as file:
                file.write("import sys\nsys.stdout.buffer.write(sys.stdin.buffer.read())\n")
            command = [sys.executable, os.path.join(os.path.dirname(_pipe.__file__), "__main__.py"), script]
            echoed = subprocess.run(command, input=frame, stdout=subprocess.PIPE, env={**os.environ, "FEDACTORS_TRAINER": "1"})
        self.assertEqual(frame, echoed.stdout)


@unittest.skipUnless(importlib.util.find_spec("torch"), "PyTorch is not installed")
class TensorTests(unittest.TestCase):
    def test_tensors_of_any_layout_and_type_travel_in_c_order_in_bounded_pieces(self):
        import torch

        torch.manual_seed(1)
        tensors = [
            torch.randn(()),
            torch.randn(0, 3),
            torch.randn(23),
            torch.randn(9, 3).t(),
            torch.randn(2, 3, 4, 5).to(memory_format=torch.channels_last),
            torch.nn.Parameter(torch.randn(5, 4).bfloat16()),
            torch.randn(4, 2).double(),
        ]
        expected = [value for tensor in tensors for value in tensor.detach().float().flatten().tolist()]
        with mock.patch.object(_tensor_stream, "PIECE_VALUES", 7):
            pieces = [bytes(piece) for piece in _tensor_stream.outgoing(len(expected), tensors).pieces]
            self.assertLessEqual(max(map(len, pieces)), 4 * 7)
            self.assertEqual(expected, array.array("f", b"".join(pieces)).tolist())

            copies, numbers = [torch.zeros_like(tensor) for tensor in tensors], _pipe.Incoming.of(b"".join(pieces))
            for copy in copies:
                _tensor_stream.read_into(copy, numbers)
        self.assertEqual(expected, [value for copy in copies for value in copy.float().flatten().tolist()])

    def test_checksums_notice_the_smallest_change_of_one_value(self):
        import torch

        for tensor in (torch.ones(1000), torch.ones(10, 100).bfloat16().t(), torch.tensor(1.0)):
            before = _tensor_stream.checksums([tensor])
            tensor[(0,) * tensor.dim()] += torch.finfo(tensor.dtype).eps
            self.assertNotEqual(before, _tensor_stream.checksums([tensor]))
