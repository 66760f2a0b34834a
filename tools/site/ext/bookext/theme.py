"""The colours of the pages, for Furo's variables and the book's own.

Light and dark are tuned separately. Text on its ground has a contrast of 4.5 to 1 or more, lines
and marks 3 to 1; the page tests measure the first. The values are in
tools/book/scenes/colours.py.
"""

from book.scenes.colours import PAGE_DARK, PAGE_LIGHT, PICTURE_DARK, PICTURE_LIGHT

SANS = '"Source Sans 3", "Sans until loaded", "Liberation Sans", Arial, sans-serif'
SERIF = 'Alegreya, "Serif until loaded", "Wide serif until loaded", Georgia, serif'
MONO = '"JetBrains Mono", "Mono until loaded", "Liberation Mono", Menlo, Consolas, monospace'


def _furo(page):
    return {
        "color-brand-primary": page["accent"],
        "color-brand-content": page["accent"],
        "color-foreground-primary": page["ink"],
        "color-foreground-secondary": page["muted"],
        "color-foreground-muted": page["muted"],
        "color-foreground-border": page["muted"],
        "color-background-primary": page["paper"],
        "color-background-secondary": page["sheet"],
        "color-background-hover": page["accent-tint"],
        "color-background-hover--transparent": page["accent-tint"] + "00",
        "color-background-border": page["rule"],
        "color-background-item": page["rule"],
        "color-link": page["accent"],
        "color-link--hover": page["accent"],
        "color-link--visited": page["accent"],
        "color-link--visited--hover": page["accent"],
        "color-link-underline": page["rule"],
        "color-link-underline--hover": page["accent"],
        "color-inline-code-background": page["code-bg"],
        "color-code-background": page["code-bg"],
        "color-code-foreground": page["ink"],
        "color-highlighted-background": page["accent-tint"],
        "color-highlight-on-target": page["accent-tint"],
        "color-api-background": page["sheet"],
        "color-api-background-hover": page["accent-tint"],
        "color-api-overall": page["muted"],
        "color-api-name": page["ink"],
        "color-api-pre-name": page["muted"],
        "color-api-keyword": page["muted"],
        "color-api-paren": page["muted"],
        "color-sidebar-link-text--top-level": page["ink"],
        "color-sidebar-caption-text": page["muted"],
        "color-toc-item-text": page["muted"],
        "color-toc-item-text--active": page["accent"],
        "color-guilabel-background": page["accent-tint"],
        "color-guilabel-border": page["rule"],
        "color-guilabel-text": page["ink"],
        "color-problematic": page["del"],
    }


def furo_options():
    """html_theme_options: Furo writes these variables for light, dark and auto."""
    fonts = {"font-stack": SANS, "font-stack--headings": SERIF, "font-stack--monospace": MONO}
    return {
        "light_css_variables": {**fonts, **_furo(PAGE_LIGHT), **PAGE_LIGHT, **PICTURE_LIGHT},
        "dark_css_variables": {**_furo(PAGE_DARK), **PAGE_DARK, **PICTURE_DARK},
    }
