# SPDX-License-Identifier: MIT
"""Every relative link and anchor in the Markdown files resolves, and README.md leads to every page.

The paths that HACKING.md and docs/internals/ name exist too. Runs in the top of the checkout.
"""

import re
import sys
from pathlib import Path


def prose(page):
    return re.sub(r"^```.*?^```", "", page.read_text("utf-8"), flags=re.M | re.S)


def anchors(page):
    """As GitHub and GitLab derive them from headings."""
    titles = re.findall(r"^#+ (.*)", prose(page), re.M)
    return {re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-") for title in titles}


def problems():
    pages = [Path("README.md").resolve()]
    for page in pages:
        for name, anchor in re.findall(r"\]\((?!https?:)([^)#]*)#?([^)]*)\)", prose(page)):
            target = (page.parent / name).resolve() if name else page
            if not target.exists():
                yield f"{page}: no file {name}"
            elif anchor and anchor not in anchors(target):
                yield f"{page}: no heading {name}#{anchor}"
            elif target.suffix == ".md" and target not in pages:
                pages.append(target)
    for page in Path("docs").resolve().rglob("*.md"):
        if page not in pages:
            yield f"{page}: no link leads here"
    for page in [Path("HACKING.md"), *Path("docs/internals").glob("*.md")]:
        for name in re.findall(r"`(\w+/[\w./-]+)`", prose(page)):
            if not any(Path(top, name).exists() for top in (".", "cmd", "cmd/common")):
                yield f"{page}: no file {name}"


sys.exit("\n".join(problems()) or None)
