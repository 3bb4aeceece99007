"""What the checks of the recipes with a search box share."""

import html.parser
import json
import os
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any

COLLECTIONS = "http://127.0.0.1:8000/api/v1/collections/"


class Page(html.parser.HTMLParser):
    """The attributes of the scripts and search boxes in a recipe's page."""

    def __init__(self, path: str = "index.html") -> None:
        super().__init__()
        self.scripts: list[dict[str, str]] = []
        self.boxes: list[dict[str, str]] = []
        self.feed(Path(path).read_text())

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = {name: value or "" for name, value in attrs}
        if tag == "script":
            self.scripts.append(attributes)
        elif tag == "trifecta-search":
            self.boxes.append(attributes)


def fetch(url: str, body: object = None, headers: dict[str, str] | None = None,
          method: str | None = None) -> tuple[int, str]:
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(url, data, headers or {}, method=method)
    try:
        response = urllib.request.urlopen(request, timeout=60)
    except urllib.error.HTTPError as error:
        response = error
    with response:
        return response.status, response.read().decode()


def as_backend(path: str, body: object = None, method: str | None = None) -> tuple[int, Any]:
    """Sends a request with the token."""
    token = Path(os.environ["TRIFECTA_TOKEN_FILE"]).read_text().strip()
    status, text = fetch(COLLECTIONS + path, body, {"Authorization": "Bearer " + token}, method)
    return status, json.loads(text)


def search(box: dict[str, str], typed: str) -> Any:
    """The items that a search box with these attributes gets, in a page of another origin."""
    tags = [("tag", tag) for tag in box.get("tags", "").split()]
    query = urllib.parse.urlencode([("q", typed), ("key", box["key"]), *tags])
    status, text = fetch(f"{box['url']}/search?{query}", headers={"Origin": "https://example.org"})
    assert status == 200, text
    return json.loads(text)["items"]


def ids(box: dict[str, str], typed: str) -> list[str]:
    return [item["id"] for item in search(box, typed)]
