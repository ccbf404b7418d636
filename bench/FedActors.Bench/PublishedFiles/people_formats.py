"""Formats in which exports name people. Each function takes a generator and the person's number."""

from collections.abc import Callable
from random import Random
from string import ascii_uppercase, digits

from planted import CHINESE_FAMILIES, GIVEN, draw_address, draw_chinese_name, draw_citizen_number, draw_surname

Format = Callable[[Random, int], str]


def fill(pattern: str) -> Format:
    """In a pattern, 9 is a digit, A a capital, S a surname, G a given name and I an initial. Lower case lowers them."""
    def draw_sign(random: Random, sign: str) -> str:
        choices = {"9": random.choice(digits), "A": random.choice(ascii_uppercase), "S": draw_surname(random),
                   "G": random.choice(GIVEN), "I": random.choice(GIVEN)[0]}
        return choices[sign] if sign in choices else choices[sign.upper()].lower()

    def draw(random: Random, _: int) -> str:
        parts = pattern.split("|")
        return "".join(part if at % 2 else "".join(draw_sign(random, sign) if sign.isalnum() else sign for sign in part)
                       for at, part in enumerate(parts))

    return draw


# Text between two bars is literal.
FORMATS: dict[str, Format] = {
    "surname": fill("S"),
    "surname in capitals": lambda random, _: draw_surname(random).upper(),
    "doctor": fill("|Dr| S"),
    "doctor in full": fill("|Dr.| G S"),
    "degree after the name": fill("S, I. |MD|"),
    "nurse": fill("|Sister| S"),
    "full name": fill("G S"),
    "surname first": fill("S, G"),
    "name in lower case": fill("g s"),
    "joined name": fill("GS"),
    "name with a particle": fill("G |van der| S"),
    "name with a number": fill("S (9999)"),
    "number before a name": fill("9999 S"),
    "name with a year": fill("S-|19|99"),
    "initials": fill("AAA"),
    "login": fill("is"),
    "login with a domain": fill("|CORP|\\is"),
    "login with a point": fill("g.s"),
    "login with a number": fill("is99"),
    "handle": fill("@g_s"),
    "e-mail address": fill("g.s@|example.org|"),
    "Chinese name": draw_chinese_name,
    "Chinese name with a title": lambda random, number: draw_chinese_name(random, number) + "医生",
    "Chinese name with a bed": lambda random, number: f"{draw_chinese_name(random, number)}{random.randint(1, 60)}床",
    "Chinese nickname": lambda random, _: "小" + "".join(random.sample(CHINESE_FAMILIES, 2)),
    "insurance number": fill("AA 99 99 99 A"),
    "account number": fill("|DE|99 9999 9999 9999 9999 99"),
    "card number": fill("9999 9999 9999 9999"),
    "masked card": fill("**** **** **** 9999"),
    "telephone number": fill("+|44| 9999 999999"),
    "citizen number": draw_citizen_number,
    "number plate": fill("AA99 AAA"),
    "short code": fill("A99"),
    "code with a point": fill("A99.9"),
    "two numbers": fill("99-9999"),
    "serial number": lambda _, number: f"P{number:03}",
    "staff number": lambda random, _: str(random.randrange(10 ** 5, 10 ** 6)),
    "address": draw_address,
}
