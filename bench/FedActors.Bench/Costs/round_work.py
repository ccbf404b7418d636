"""The work of a site in round-cost, which is the same for FedActors and Flower."""
import os
import time

import numpy


def first():
    return numpy.random.default_rng(1).normal(size=int(os.environ["ROUND_VALUES"])).astype("float32")


def train(values):
    values += 1e-3
    time.sleep(0.1)
    with open(os.environ["ROUND_MARKS"], "a") as marks:
        marks.write("x")
