"""Files and folders that several checks depend on."""

TREE = (
    *("code", "chapters/story.toml", "diagrams/CMakeLists.txt", "diagrams/scene_main.cpp"),
    *("diagrams/scenes", "diagrams/figures", "diagrams/scenarios", "diagrams/orders"),
    *("diagrams/traces", "diagrams/recordings"),
    *("CMakeLists.txt", "CMakePresets.json", "tools/book/cpp/switches.cmake"),
    "tools/book/cpp/nodiscard_error.hpp",
)
WEAVE = ("tools/weave",)
DRAWING = ("tools/drawing",)
CHECKER = (
    "tools/judge",
    *DRAWING,
)  # the checker describes runs with the drawing library's sentences
PLAYER = ("tools/site/play", *CHECKER)
PACKAGES = ("package-lock.json", "requirements.txt")
BOOK = (
    "chapters",
    "code",
    "diagrams",
    "docs",
    "examples",
    "exercises",
    "tools",
    "conf.py",
    "index.rst",
    "CMakeLists.txt",
    *PACKAGES,
)
