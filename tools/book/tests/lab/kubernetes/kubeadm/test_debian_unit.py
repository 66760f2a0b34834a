"""raftetcd starts as Debian's etcd.service starts etcd: from variables alone, with Type=notify."""

import shlex
import signal
import socket
import uuid
from contextlib import suppress

from book.cluster import members
from book.cluster.members import Member
from book.lab.api.running import post
from book.lab.cluster.gateway import encode
from book.lab.kubernetes.store import wait_for, without_etcd_variables

# An /etc/default/etcd in which an operator has set the URLs and uncommented some defaults.
DEFAULTS = """
## Member flags
ETCD_SNAPSHOT_COUNT="100000"
ETCD_HEARTBEAT_INTERVAL="100"
ETCD_ELECTION_TIMEOUT="1000"
ETCD_LISTEN_PEER_URLS="{peer}"
ETCD_LISTEN_CLIENT_URLS="{client}"
ETCD_MAX_SNAPSHOTS="5"
ETCD_MAX_WALS="5"
ETCD_CORS=""
ETCD_QUOTA_BACKEND_BYTES="0"
ETCD_GRPC_KEEPALIVE_MIN_TIME="5s"

## Clustering flags
ETCD_INITIAL_ADVERTISE_PEER_URLS="{peer}"
ETCD_INITIAL_CLUSTER="{host}={peer}"
ETCD_INITIAL_CLUSTER_STATE="new"
ETCD_INITIAL_CLUSTER_TOKEN="etcd-cluster"
ETCD_ADVERTISE_CLIENT_URLS="{client}"
ETCD_STRICT_RECONFIG_CHECK="true"
ETCD_AUTO_COMPACTION_RETENTION="1"
ETCD_AUTO_COMPACTION_MODE="periodic"
ETCD_ENABLE_V2="false"
ETCD_PROXY="off"

## Security and logging flags
ETCD_CLIENT_CERT_AUTH="false"
ETCD_PEER_CLIENT_CERT_AUTH="false"
ETCD_LOG_OUTPUTS="default"
ETCD_LOG_LEVEL="info"
ETCD_FORCE_NEW_CLUSTER="false"
ETCD_METRICS="basic"
"""


def await_ready(notifications: socket.socket, member: Member) -> None:
    def is_ready() -> bool:
        with suppress(BlockingIOError):
            return b"READY=1" in notifications.recv(4096).splitlines()
        return False

    wait_for(is_ready, "READY=1", [member])


def test_the_member_serves_once_it_has_notified_systemd(raftetcd, tmp_path, started):
    [member_address], host = members.free_addresses(1), "debian-host"
    address = f"book-notify-{uuid.uuid4()}"  # abstract, because tmp_path may be too long a name
    folder = tmp_path / "default"
    environment = [
        *("DAEMON_ARGS=", f"ETCD_NAME={host}", f"ETCD_DATA_DIR={folder}"),  # from the unit
        *shlex.split(
            DEFAULTS.format(host=host, peer=member_address.peer, client=member_address.client), True
        ),
        f"NOTIFY_SOCKET=@{address}",
    ]
    command = [*without_etcd_variables(), *environment, raftetcd]
    member = Member(host, folder, member_address.client, member_address.peer, command)
    started.append(member)

    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notifications:
        notifications.bind(f"\0{address}")
        notifications.setblocking(False)
        for start in (1, 2):
            member.start()
            await_ready(notifications, member)
            assert "header" in post(member, "kv/put", {"key": encode("starts")})
            [record] = post(member, "kv/range", {"key": encode("starts")})["kvs"]
            assert record["version"] == str(start)
            assert post(member, "cluster/member/list", {})["members"][0]["name"] == host
            member.end(signal.SIGTERM)
            # systemd counts both as a clean stop.
            assert member.child.returncode in (0, -signal.SIGTERM)
