# SPDX-License-Identifier: MIT
"""Every relative link and anchor in the Markdown files resolves, and docs/README.md lists every page of docs/.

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
    index = Path("docs/README.md").resolve()
    if index not in pages:
        yield f"{index}: no link leads here"
    for page in sorted(index.parent.rglob("*.md")):
        if page != index and f"]({page.relative_to(index.parent)}) |" not in prose(index):
            yield f"{page}: docs/README.md does not list it"
    for page in [Path("HACKING.md"), *Path("docs/internals").glob("*.md")]:
        for name in re.findall(r"`(\w+/[\w./-]+)`", prose(page)):
            if not any(Path(top, name).exists() for top in (".", "cmd", "cmd/common")):
                yield f"{page}: no file {name}"


sys.exit("\n".join(problems()) or None)
