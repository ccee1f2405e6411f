"""Hooks of mkdocs.yml. The site has the paths of the repository, so that the same links work in both."""

import logging
import os
import re
import subprocess
from pathlib import Path

from mkdocs.structure.files import File, Files

log = logging.getLogger("mkdocs.hooks")  # With --strict, a warning fails the build.

LINK = re.compile(r"\]\((?!https?:)([^)#\s]+)")
SHOWN_BY_BROWSERS = {".md", ".json", ".png", ".svg"}
OPERATOR_PAGES = Path(__file__).with_name("operator-pages.sed")


def read_page(path):
    """Returns the text of a page without its links to pages for developers, as bin/package ships it."""
    return subprocess.check_output(["sed", "-E", "-f", OPERATOR_PAGES, path], encoding="utf-8")


def on_files(files, config):
    """Takes all pages of docs/ but its internals, and each file that they lead to."""
    docs = Path(config.docs_dir)
    root = docs.parent
    site = Files([file for file in files if not Path(file.abs_src_path).is_relative_to(docs)])  # The theme.
    pending = sorted(page for page in docs.rglob("*.md") if not page.is_relative_to(docs / "internals"))
    seen = set(pending)
    while pending:
        path = pending.pop()
        file = File(str(path.relative_to(root)), str(root), config.site_dir, config.use_directory_urls)
        if path.suffix not in SHOWN_BY_BROWSERS:
            file.url += ".txt"
            file.abs_dest_path += ".txt"
        site.append(file)
        for link in LINK.findall(read_page(path)) if path.suffix == ".md" else []:
            target = Path(os.path.normpath(path.parent / link))
            if target.is_dir():
                log.warning(f"{file.src_uri} links to the folder {link}, which the site cannot show: link to a file in it")
            elif target.exists() and target not in seen:
                seen.add(target)
                pending.append(target)
    return site


def on_nav(nav, config, files):
    listed = {page.file.src_uri for page in nav.pages}
    for file in files.documentation_pages():
        if file.src_uri not in listed:
            log.warning(f"{file.src_uri} is not in the navigation: add it to nav in mkdocs.yml")


def on_page_read_source(page, config):
    return read_page(page.file.abs_src_path)


def on_page_content(html, page, config, files):
    """Mends links to a file such as LICENSE, which mkdocs leaves alone because its name has no dot."""
    return re.sub(r'(<a href="(?:[^":#]*/)?[^"./:#]+)"', r'\1.txt"', html)
