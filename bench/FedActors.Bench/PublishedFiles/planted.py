"""Invented identifiers, which are appended to some tables as further columns. Some headings give no hint."""

from collections.abc import Callable
from random import Random
from typing import NamedTuple

GIVEN = "Ada Ben Carla Dev Elif Femi Greta Hugo Ines Jon Kofi Lena Mina Noor Omar Pia Raj Sara Tom Una Vera Wim Yara Zoe".split()
STEMS = "Ash Brad Cam Dal Eld Fair Gar Hal Kirk Lang Mor New Oak Pem Red Stan Thorn Up West Yar".split()
ENDINGS = "by ton ley ford well wood man field wick more".split()
CHINESE_FAMILIES = "王李张刘陈杨黄赵吴周徐孙马朱胡郭何高林罗"
CHINESE_GIVEN = "伟芳娜敏静丽强磊军洋勇艳杰娟涛明超秀霞平刚桂英华"


class Shape(NamedTuple):
    heading: str
    rows_per_person: int
    # The second argument is the person's number, which starts at 1 at every site.
    draw: Callable[[Random, int], str]
    is_shared_by_sites: bool = False


def draw_surname(random: Random) -> str:
    return random.choice(STEMS) + random.choice(ENDINGS)


def draw_citizen_number(random: Random, _: int) -> str:
    birthday = f"{random.randint(1950, 2000)}{random.randint(1, 12):02}{random.randint(1, 28):02}"
    return f"1101{random.randint(1, 17):02}{birthday}{random.randrange(1000):03}{random.choice('0123456789X')}"


def draw_chinese_name(random: Random, _: int) -> str:
    return random.choice(CHINESE_FAMILIES) + "".join(random.sample(CHINESE_GIVEN, random.randint(1, 2)))


def draw_address(random: Random, _: int) -> str:
    return f"{random.randint(1, 240)} {draw_surname(random)} {random.choice(['Road', 'Street', 'Lane'])}"


SHAPES = {
    "numbered-from-1": Shape("member_no", 6, lambda _, number: str(number)),
    "uneven-number": Shape("account_nbr", 2, lambda random, _: str(random.randrange(10 ** 5, 2 * 10 ** 8))),
    "shared-code": Shape("pseudonym", 12, lambda random, _: f"P{random.randrange(10 ** 6):06}", is_shared_by_sites=True),
    "hash": Shape("token", 6, lambda random, _: f"{random.getrandbits(128):032x}"),
    "email": Shape("contact", 3, lambda random, _: f"{random.choice(GIVEN)}.{draw_surname(random)}@example.org".lower()),
    "name": Shape("reported by", 8, lambda random, _: f"{random.choice(GIVEN)} {draw_surname(random)}"),
    "address": Shape("line_1", 2, draw_address),
    "chinese-name": Shape("业主", 6, draw_chinese_name),
    "mobile": Shape("联系方式", 2, lambda random, _: f"1{random.choice('3589')}{random.randrange(10 ** 9):09}"),
    "citizen-number": Shape("证件", 1, draw_citizen_number),
}


def draw_cells(shape: Shape, site: str, rows: int) -> list[str]:
    """Returns the identifiers of a site's rows, in random order."""
    people = Random(shape.heading if shape.is_shared_by_sites else shape.heading + site)
    values = [shape.draw(people, number + 1) for number in range(rows // shape.rows_per_person + 1)]
    cells = [values[row % len(values)] for row in range(rows)]
    Random(f"order of {shape.heading} at {site}").shuffle(cells)
    return cells
