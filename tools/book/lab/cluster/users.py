"""Tests that users, roles and tokens work across the members of a cluster of etcd and raftetcd."""

from collections.abc import Sequence
from functools import partial
from itertools import permutations

from book.cluster.members import Member
from book.lab.cluster import bolt, invariants, workload
from book.lab.cluster.gateway import Failed, Gateway, Json, encode
from book.lab.cluster.mixed import Cluster, require, retry

BUCKETS = ("auth", "authUsers", "authRoles")
# These passwords protect only a temporary cluster on the loopback interface.
ROOT_PASSWORD, APP_PASSWORD = "root-password", "app-password"


def enable(cluster: Cluster) -> Gateway:
    """Enables authentication. Returns a user who may read all keys and write the workload's
    keys."""
    member = cluster.serving[0]
    _add_user(cluster, member, "root", ROOT_PASSWORD)
    _add_user(cluster, member, "app", APP_PASSWORD)
    _permit(cluster, member, "app", "READ", "\0", "\0")
    _permit(cluster, member, "app", "READWRITE", workload.PREFIX, workload.PREFIX + "~")
    _permit(cluster, member, "app", "READWRITE", "leased", "")
    _change(cluster, member, "enable", {})
    cluster.root.user, cluster.root.password = "root", ROOT_PASSWORD
    cluster.etcdctl += ["--user", f"root:{ROOT_PASSWORD}"]
    app = Gateway(cluster.root.tls, "app", APP_PASSWORD)
    for user in (cluster.root, app):
        retry("log in", partial(user.log_in, member.client))
    return app


def verify(cluster: Cluster, newcomer: Member) -> None:
    """Adds a user through `newcomer`. Every member must then accept the password and the tokens
    that the others issue, enforce the permissions, and store the same buckets."""
    name = f"user-of-{newcomer.name}"
    _add_user(cluster, newcomer, name, "first")
    _permit(cluster, newcomer, name, "READWRITE", name, "")
    _change(cluster, newcomer, "user/changepw", {"name": name, "password": "second"})
    user = Gateway(cluster.root.tls, name, "second")
    for issuer, other in permutations(cluster.serving, 2):
        description = f"use a token of {cluster.describe(issuer)} at {cluster.describe(other)}"
        retry(description, partial(_use_token, cluster, user, issuer, other))
    compare_buckets(cluster, BUCKETS)


def compare_buckets(cluster: Cluster, names: Sequence[str]) -> None:
    """Raises a Refusal unless the named buckets are equal in backups of all members."""
    file, databases = cluster.folder / "backup.db", {}
    for member in cluster.serving:
        cluster.await_ready(member)
        retry("save a backup", partial(cluster.ctl, "snapshot", "save", str(file), at=[member]))
        databases[cluster.describe(member)] = bolt.buckets(file.read_bytes(), names)
    require(invariants.unequal_buckets(databases, names))


def _use_token(cluster: Cluster, user: Gateway, issuer: Member, other: Member) -> None:
    user.log_in(issuer.client)
    cluster.await_ready(other)  # so that `other` has applied the login
    user.call_once(other.client, "kv/put", {"key": encode(user.user)})
    try:
        user.call_once(other.client, "kv/put", {"key": encode("forbidden")})
    except Failed as failure:
        if "permission denied" in str(failure):
            return
        raise
    require([f"{cluster.describe(other)} accepted a put without permission"])


def _add_user(cluster: Cluster, member: Member, name: str, password: str) -> None:
    """Also gives the user a new role of the same name."""
    _change(cluster, member, "user/add", {"name": name, "password": password})
    _change(cluster, member, "role/add", {"name": name})
    _change(cluster, member, "user/grant", {"user": name, "role": name})


def _permit(cluster: Cluster, member: Member, role: str, kind: str, key: str, end: str) -> None:
    permission = {"permType": kind, "key": encode(key), "range_end": encode(end)}
    _change(cluster, member, "role/grant", {"name": role, "perm": permission})


def _change(cluster: Cluster, member: Member, path: str, request: Json) -> None:
    def attempt() -> None:
        try:
            cluster.root.call(member.client, f"auth/{path}", request)
        except Failed as failure:
            if "already exists" not in str(failure):  # an earlier attempt lost only its response
                raise

    retry(f"change the users at {cluster.describe(member)}", attempt)
