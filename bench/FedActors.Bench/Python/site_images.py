"""Writes Fashion-MNIST as image folders of sites, and fresh images: site_images.py DATA DESTINATION SITES IMAGES ALPHA FRESH.

A Dirichlet distribution with the parameter ALPHA divides each class among the sites; inf makes them alike.
"""

import gzip
import sys
from pathlib import Path

import numpy
from PIL import Image


def read(name: str, head: int) -> bytes:
    return gzip.decompress(Path(sys.argv[1], f"{name}-ubyte.gz").read_bytes())[head:]


def write(part: str, folders: list[str]) -> None:
    images = numpy.frombuffer(read(f"{part}-images-idx3", 16), numpy.uint8).reshape(-1, 28, 28)
    for index, (folder, label) in enumerate(zip(folders, read(f"{part}-labels-idx1", 8))):
        place = Path(sys.argv[2], folder, f"c{label}")
        place.mkdir(parents=True, exist_ok=True)
        Image.fromarray(images[index]).save(place / f"{index}.png")


sites, alpha, random = int(sys.argv[3]), float(sys.argv[5]), numpy.random.default_rng(1)
shares = numpy.full((10, sites), 1 / sites) if numpy.isinf(alpha) else random.dirichlet([alpha] * sites, size=10)
write("train", [f"s{random.choice(sites, p=shares[label])}" for label in read("train-labels-idx1", 8)[: int(sys.argv[4])]])
write("t10k", ["fresh"] * int(sys.argv[6]))
