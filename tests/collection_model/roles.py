"""Random values of the setting `fields`, and what a given one reads."""
from random import Random

from caller import Json
from marks import PRIVATE_NUMBERS, PRIVATE_PATHS, PRIVATE_WORDS

POLICY_LISTS = ("hidden", "discard", "exact")
INDEX_FIELDS = {"id": "objectID", "search": "*", "value": "*", "tags": ["=_tags", "team"]}
# The name of a tag that is not that of its path.
OTHER_TAG = "origin"
TEXT_ROLES = ["text", "aliases", "details", "search", "value", "tags", "other tag"]
ROLES = {"cost": ["value", "weight", "order"], "geo": ["location", "location", "value"],
         **{path: TEXT_ROLES for path in PRIVATE_WORDS}}
ALWAYS_SHOWN = ("text", "aliases")
SHOWING_ROLES = (*ALWAYS_SHOWN, "details", "tags", "value", "weight", "location")
# In an index, Algolia's settings decide these.
INDEX_ROLES = ("value", "search", "order", "tags")
NUMBER_SETTINGS = ("attributesForFaceting", "numericAttributesForFiltering", "customRanking",
                   "ranking")


def names(fields: Json, member: str) -> list[str]:
    value = fields.get(member, [])
    return [value] if isinstance(value, str) else list(value)


def reads(fields: Json, path: str, *roles: str) -> bool:
    """Whether one of the roles names the path, or an object that has it."""
    named = [name.split("=")[-1].lstrip("-") for role in roles for name in names(fields, role)]
    return path in named or path.split(".")[0] in named


def roles_of(fields: Json) -> Json:
    """The members that set no policy, in one form. Tags depend on `exact`, and are left out."""
    return {member: value if isinstance(value, bool) else names(fields, member)
            for member, value in fields.items() if value and member not in (*POLICY_LISTS, "tags")}


def numbers_of(settings: Json) -> set[str]:
    """The numbers that these settings of Algolia give, such as "cost" for "desc(cost)"."""
    return {attribute.split("(")[-1].rstrip(")") for setting in NUMBER_SETTINGS
            for attribute in settings.get(setting) or []}


def path_to_hide(random: Random, fields: Json, then: Json) -> str | None:
    """A path that the fields `then` can hide. It prefers those that have a role in `fields`."""
    paths = [path for path in PRIVATE_PATHS
             if path not in names(fields, "hidden") and not reads(then, path, *ALWAYS_SHOWN)]
    used = [path for path in paths if reads(fields, path, *ROLES[path], "tags")
            or PRIVATE_NUMBERS.get(path) in names(fields, "numbers")]
    return random.choice(paths + 3 * used) if paths else None


def random_fields(random: Random, present: Json, is_index: bool, has_numbers: bool) -> Json:
    """Gives new roles to some private paths. It names none of the policy's lists."""
    fields: Json = {"id": present.get("id", "objectID")}
    if is_index:
        fields |= {role: present[role] for role in INDEX_ROLES if role in present}
        fields["tags"] = [tag for tag in names(present, "tags") if not tag.startswith(OTHER_TAG)]
    else:
        fields |= {"text": ["name"], "tags": ["team", "brand"],
                   "value": random.choice(["price", ["price", "stock"], "*"]),
                   **random.choice([{}, {}, {"weight": "price"}, {"search": "*"}])}
    if random.random() < 0.6:
        fields["details"] = ["brand"]
    for path in random.sample(PRIVATE_PATHS, random.randint(1, 3)):
        role = random.choice(ROLES[path])
        if (is_index and role in INDEX_ROLES
                or role in ALWAYS_SHOWN and path in names(present, "hidden")):
            continue
        if role == "value":
            fields[role] = random.choice([path, path.split(".")[0], ["price", path.split(".")[0]]])
        elif role == "order":
            fields.pop("weight", None)
            fields[role] = [f"-{path}"]
        elif role in ("weight", "location"):
            fields[role] = path
        elif role == "other tag":
            fields["tags"].append(f"{OTHER_TAG}={path}")
        elif role == "text":
            fields[role] = ["name", path]
        else:
            fields[role] = [name for name in names(fields, role) if name != "*"] + [path]
    if "order" in fields:
        fields.pop("weight", None)
    if random.random() < 0.5:
        fields["rederive"] = True
    if has_numbers:
        numbers = names(present, "numbers") if is_index else []
        numbers += [name for name in ("price", *PRIVATE_NUMBERS.values())
                    if name not in numbers and random.random() < 0.7]
        fields |= {"numbers": numbers} if numbers else {}
    return fields
