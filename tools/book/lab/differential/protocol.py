"""Encodes requests of etcd's gRPC API, including the invalid ones that a protobuf library rejects.

A request is a dictionary that can be stored as JSON. A byte that is not UTF-8 appears in its
strings as a lone surrogate, as with Python's error handler "surrogateescape".
"""

from typing import Any

from book.lab.kubernetes.messages import BYTES, VARINT

Request = dict[str, Any]

# The fields of each method's request, in the order of their numbers in etcd's rpc.proto.
SERVICES = {
    "etcdserverpb.KV": {
        "Range": "key range_end limit revision sort_order sort_target serializable keys_only "
        "count_only min_mod_revision max_mod_revision min_create_revision max_create_revision",
        "Put": "key value lease prev_kv ignore_value ignore_lease",
        "DeleteRange": "key range_end prev_kv",
        "Txn": "compare success failure",
        "Compact": "revision physical",
    },
    "etcdserverpb.Lease": {
        "LeaseGrant": "TTL ID",
        "LeaseRevoke": "ID",
        "LeaseKeepAlive": "ID",
        "LeaseTimeToLive": "ID keys",
        "LeaseLeases": "",
    },
    "etcdserverpb.Cluster": {
        "MemberAdd": "peerURLs isLearner",
        "MemberRemove": "member",
        "MemberUpdate": "member peerURLs",
        "MemberPromote": "member",
        "MemberList": "",
    },
    "etcdserverpb.Maintenance": {
        "Alarm": "action member alarm",
        "Status": "",
        "Defragment": "",
        "HashKV": "revision",
        "Snapshot": "",
        "MoveLeader": "member",
    },
    "etcdserverpb.Auth": {
        "AuthEnable": "",
        "AuthDisable": "",
        "AuthStatus": "",
        "Authenticate": "name password",
        "UserAdd": "name password options hashedPassword",
        "UserGet": "name",
        "UserList": "",
        "UserDelete": "name",
        "UserChangePassword": "name password hashedPassword",
        "UserGrantRole": "name role",
        "UserRevokeRole": "name role",
        "RoleAdd": "role",
        "RoleGet": "role",
        "RoleList": "",
        "RoleDelete": "role",
        "RoleGrantPermission": "role perm",
        "RoleRevokePermission": "role key range_end",
    },
    "v3lockpb.Lock": {"Lock": "name lease", "Unlock": "key"},
    "v3electionpb.Election": {
        "Campaign": "name lease value",
        "Proclaim": "leader value",
        "Leader": "name",
        "Resign": "leader",
    },
}
PATHS = {method: f"/{name}/{method}" for name, methods in SERVICES.items() for method in methods}
REQUESTS = {method: fields for methods in SERVICES.values() for method, fields in methods.items()}
OPERATION = "request_range request_put request_delete_range request_txn"
# The fields of the nested messages, by the name of the field that holds the message.
NESTED = {
    "compare": "result target key version create_revision mod_revision value lease range_end=64",
    "success": OPERATION,
    "failure": OPERATION,
    "request_range": REQUESTS["Range"],
    "request_put": REQUESTS["Put"],
    "request_delete_range": REQUESTS["DeleteRange"],
    "request_txn": REQUESTS["Txn"],
    "options": "no_password",
    "perm": "permType key range_end",
    "leader": "name key rev lease",
}


def _numbered(fields: str) -> dict[str, int]:
    parts = (field.partition("=") for field in fields.split())
    return {name: int(number or position) for position, (name, _, number) in enumerate(parts, 1)}


NUMBERS = {name: _numbered(fields) for name, fields in (REQUESTS | NESTED).items()}


def encode(name: str, request: Request) -> bytes:
    """Encodes the request of the method `name`, or the nested message in the field `name`."""
    data = bytearray()
    for field, values in request.items():
        tag = NUMBERS[name][field] << 3
        for value in values if isinstance(values, list) else [values]:
            if isinstance(value, int):
                data += _varint(tag | VARINT) + _varint(value % 2**64)
                continue
            is_nested = isinstance(value, dict)
            body = encode(field, value) if is_nested else value.encode(errors="surrogateescape")
            data += _varint(tag | BYTES) + _varint(len(body)) + body
    return bytes(data)


def _varint(number: int) -> bytes:
    data = bytearray()
    while number >= 0x80:
        data.append(number & 0x7F | 0x80)
        number >>= 7
    return bytes([*data, number])
