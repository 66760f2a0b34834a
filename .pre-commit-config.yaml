# The same checks as ./book test has, on what is about to be committed. Once in a checkout:
#   apt-get install pre-commit && pre-commit install --hook-type pre-commit --hook-type commit-msg
default_install_hook_types: [pre-commit, commit-msg]
repos:
  - repo: local
    hooks:
      - id: cpp
        name: C++ is laid out
        entry: ./book test --only clang-format
        language: system
        pass_filenames: false
        files: \.[ch]pp$|^\.clang-format$
      - id: python
        name: Python is laid out, and its types fit
        entry: ./book test --only ruff --only mypy
        language: system
        pass_filenames: false
        files: \.py$|^pyproject\.toml$
      - id: pages
        name: JavaScript and CSS are laid out
        entry: ./book test --only eslint --only prettier
        language: system
        pass_filenames: false
        files: \.(js|mjs|css)$|^package\.json$
      - id: prose
        name: each sentence on lines of its own
        entry: ./book test --only prose
        language: system
        pass_filenames: false
        files: \.rst$
      - id: subject
        name: "the subject is `area: imperative summary`, in at most 72 characters"
        entry: python3 tools/book/checks/subject.py
        language: system
        stages: [commit-msg]
