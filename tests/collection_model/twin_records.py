"""Records for two collections that differ only in private data, and in other tenants' records."""
import csv
import io
from random import Random

from caller import Json

RED_IDS = [f"r{number}" for number in range(7)]
# Each twin draws its private words from a list of its own. Public columns have the last list, which
# repeats private words of the first twin.
WORDS = (["northwind", "xylophage", "Đà Lạt"], ["southgate", "quetzal", "Hội An"],
         ["northwind", "zeppelin", "Đà Lạt"])
PLACES = ({"lat": 47.20, "lng": 13.75}, {"lat": -33.90, "lng": 18.40}, {"lat": 47.21, "lng": 13.70})
# The columns that can be private, each with the spelling under which the owner hides it.
PRIVATE = {"cost": "cost", "supplier": "Supplier", "codes": "codes", "GIÁ VỐN": "giá vốn",
           "maker.email": "maker.email", "geo": "geo", "until": "until", "memo": "memo"}


def private_value(column: str, twin: int, random: Random) -> Json:
    first, second = random.sample(WORDS[twin], 2)
    return {"cost": random.randrange(10 ** random.randint(1, 7)),
            "codes": f"{first},{second}",
            "geo": PLACES[twin],
            "until": f"{2090 + twin}-0{random.randint(1, 9)}-01T12:00:00Z",
            "memo": f"{first}\n{second}"}.get(column, first)


def record(item_id: str, version: int, twin: int, secrets: list[str]) -> Json:
    """A blue record differs in all its parts."""
    is_red = item_id in RED_IDS
    random = Random(f"{item_id}/{version}/{is_red or twin}")
    flat = {"objectID": item_id, "team": "red" if is_red else "blue",
            "name": f"{random.choice(['lamp', 'Desk Lamp', 'lámpara'])} v{random.randrange(9)}",
            "brand": random.choice(["Acme", "Lux"]), "price": random.randrange(1, 4),
            "colors": random.sample(["green", "grün", "white"], 2),
            "maker.city": random.choice(["Oslo", "Köln"])}
    for column in PRIVATE:
        own = twin if column in secrets or not is_red else len(WORDS) - 1
        flat[column] = private_value(column, own, Random(f"{item_id}/{version}/{column}/{own}"))
    return flat


def nested(flat: Json) -> Json:
    members = {name: value for name, value in flat.items() if "." not in name}
    return members | {"maker": {"city": flat["maker.city"], "email": flat["maker.email"]}}


def table(records: list[Json]) -> str:
    def cell(value: Json) -> str:
        if isinstance(value, dict):
            return f"{value['lat']:.2f},{value['lng']:.2f}"
        return ",".join(value) if isinstance(value, list) else str(value)

    text = io.StringIO()
    csv.writer(text).writerows([records[0], *(map(cell, one.values()) for one in records)])
    return text.getvalue()
