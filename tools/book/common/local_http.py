"""Keeps requests to the book's own servers away from the user's proxy, which cannot reach the ports
of this machine. Downloads still use the proxy."""

import urllib.request
from collections.abc import Mapping, MutableMapping, Sequence

LOOPBACK = ("localhost", "127.0.0.1")
PROXY_VARIABLES = {"http_proxy", "https_proxy", "all_proxy", "grpc_proxy"}

# Like urllib.request.urlopen, but never uses a proxy.
urlopen = urllib.request.build_opener(urllib.request.ProxyHandler({})).open


def has_proxy(env: Mapping[str, str]) -> bool:
    return any(value and name.lower() in PROXY_VARIABLES for name, value in env.items())


def bypass_proxy(env: MutableMapping[str, str], hosts: Sequence[str] = LOOPBACK) -> None:
    """Makes child processes such as curl, Node and etcd connect to `hosts` directly. Both spellings
    of no_proxy are set, because programs differ in the one that they prefer."""
    if not has_proxy(env):
        return
    either = env.get("no_proxy") or env.get("NO_PROXY") or ""
    for name in ("no_proxy", "NO_PROXY"):
        listed = env.get(name) or either
        added = [] if listed == "*" else hosts  # curl and Python accept * only by itself
        env[name] = ",".join(dict.fromkeys(filter(None, [*listed.split(","), *added])))
