"""Records whose private columns and tenants can be recognized in any response."""
from caller import Json

IDS = [f"r{number}" for number in range(6)]
# The name and the brand of a record have the word of its team.
TEAM_WORDS = {"red": "crimsonite", "blue": "ultramarine"}
PRIVATE_WORDS = {"supplier": "xylophage", "agent": "quetzalcoatl", "maker.email": "jabberwocky"}
COST = 864_213_500
PLACE = {"lat": 47.1234567, "lng": 13.7654321}
# What betrays each private path. Only `cost` gives weights of seven digits, also through `order`.
PATTERNS = {
    **{path: f'{word}|"name":"{path}","matched"|"field":"{path}"'
       for path, word in PRIVATE_WORDS.items()},
    "cost": r'8642135|"(weight|userScore)":\d{7}|"weights":\[[^]]*\d{7}|"next":"s[^"]*\d{7}',
    "geo": r'47\.1234|13\.7654|"distance":',
}
PRIVATE_PATHS = list(PATTERNS)
# The name under which a private path can be a number.
PRIVATE_NUMBERS = {"cost": "cost", "geo": "geo.lat"}
# What betrays a detail. Only a patched note has the word "signed".
DETAILS_PATTERN = '"(details|named_details|matched_details|matched_fields)":|signed'
# No role reads these, so they can always be discarded.
UNUSED_PATHS = ["notes", "memo"]
# A stored record is compared by these members.
PUBLIC_MEMBERS = ("name", "team", "price", "stock")


def misspelled(word: str) -> str:
    """A response may repeat this, and would mark the whole word that it matches."""
    return word[:3] + word[4] + word[3] + word[5:]


def key_members(item_id: str) -> Json:
    """Either can be the `id` of the fields."""
    return {"objectID": item_id, "ean": item_id}


def name_of(team: str, version: int) -> str:
    return f"lamp {TEAM_WORDS[team]} v{version}"


def marked_record(item_id: str, team: str, version: int) -> Json:
    return {
        **key_members(item_id), "name": name_of(team, version), "team": team,
        "brand": f"acme {TEAM_WORDS[team]}", "price": version, "stock": 0,
        "cost": COST + version % 100, "geo": PLACE,
        "supplier": PRIVATE_WORDS["supplier"], "agent": PRIVATE_WORDS["agent"],
        "maker": {"city": "Oslo", "email": PRIVATE_WORDS["maker.email"]},
        **{path: "unused" for path in UNUSED_PATHS},
    }


def record_of(item: Json) -> Json:
    """The record of an exported item, which may be its value; None if it keeps none."""
    record = item.get("record", item.get("value"))
    return record if isinstance(record, dict) and "objectID" in record else None
