"""Adapts the manual, which is GitHub's Markdown, to MkDocs, and checks the built site.

A warning fails `make site`.
"""
import logging
import re
from pathlib import Path
from typing import Any

log = logging.getLogger("mkdocs.florin")

LINK = re.compile(r"\[([^]]*)\]\(([^)#]+)[^)]*\)")
LIST_ITEM = re.compile(r"(-|\d+\.) ")
FENCE = re.compile(r"( *)(```\w*)")
LIST_MAX = 15  # entries in one list of the sidebar


def slug(heading: str, separator: str) -> str:
    """The anchor that GitHub gives a heading."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)


def entry_for(docs: Path, label: str, page: str, listed: set[str]) -> Any:
    """A folder's README brings those pages of its folder that the index does not list."""
    index = docs / page
    others = sorted({str(path.relative_to(docs)) for path in index.parent.glob("*.md")} - listed)
    return {label: [page, *others] if index.name == "README.md" and others else page}


def navigation(docs: Path) -> list[Any]:
    """The index's parts, their topics, and each topic's pages. A page stands once."""
    rows = re.findall(r"^\|.*", (docs / "README.md").read_text(), re.MULTILINE)
    listed = {page for row in rows for _, page in LINK.findall(row)}
    parts: dict[str, list[Any]] = {}
    seen: set[str] = set()
    current = ""
    for row in rows:
        part, topic, _ = [cell.strip() for cell in row.split("|")[1:-1]]
        current = part or current
        links = [(label, page) for label, page in LINK.findall(row) if page not in seen]
        seen.update(page for _, page in links)
        entries = [entry_for(docs, label, page, listed) for label, page in links]
        if entries:
            parts.setdefault(current, []).append({topic: entries})
    return [{"Overview": "README.md"}, *({name: topics} for name, topics in parts.items())]


def check_lengths(items: list[Any]) -> None:
    for item in items:
        if item.children:
            if len(item.children) > LIST_MAX:
                log.warning("split %s in docs/README.md: over %d entries", item.title, LIST_MAX)
            check_lengths(item.children)


def on_nav(nav: Any, config: Any, files: Any) -> None:
    check_lengths(nav.items)


def on_config(config: Any) -> None:
    config["nav"] = navigation(Path(config["docs_dir"]))
    config["mdx_configs"]["toc"] = {"slugify": slug}


def on_files(files: Any, config: Any) -> None:
    for file in list(files):
        if file.src_uri.startswith(("man/", "site/")) and file.src_uri != "site/site.css":
            files.remove(file)


def convert_blocks(markdown: str) -> str:
    """Shortens fences such as `sh demo`, and lays lists out as Python-Markdown needs them:
    a blank line before an item that follows other text, and contents four spaces deep."""
    lines = [""]
    in_fence = False
    padding = ""
    for line in markdown.split("\n"):
        if not in_fence:
            indent = len(line) - len(line.lstrip(" "))
            padding = " " * (4 - indent) if indent in (2, 3) else ""
            if LIST_ITEM.match(line) and lines[-1] and not LIST_ITEM.match(lines[-1]):
                lines.append("")
        if fence := FENCE.match(line):
            in_fence = not in_fence
            line = fence[0]
        lines.append(padding + line)
    return "\n".join(lines)


def on_page_markdown(markdown: str, page: Any, config: Any, files: Any) -> str:
    docs = Path(config["docs_dir"]).resolve()

    def name_source_file(link: re.Match[str]) -> str:
        """The site holds only the manual, so a link to another file becomes that file's path."""
        target = (Path(page.file.abs_src_path).parent / link[2]).resolve()
        if target.is_relative_to(docs) or not target.exists():
            return link[0]
        return f"`{target.relative_to(docs.parent)}`"

    return convert_blocks(LINK.sub(name_source_file, markdown))


def on_post_build(config: Any) -> None:
    site = Path(config["site_dir"]).resolve()
    pages = {path: path.read_text() for path in site.rglob("*.html")}
    for path, html in pages.items():
        for url in re.findall(r'(?:\ssrc|<link[^>]*\shref)="((?:\w+:)?//[^"]*)', html):
            log.warning("%s loads %s from another host", path.relative_to(site), url)
        for target, anchor in set(re.findall(r'\shref="([^":#]*)#([^"]+)"', html)):
            linked = (path.parent / target).resolve() if target else path
            if f'id="{anchor}"' not in pages.get(linked, ""):
                log.warning("%s links to the missing %s#%s", path.relative_to(site), target, anchor)
