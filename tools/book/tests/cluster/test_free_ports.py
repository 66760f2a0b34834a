"""Tests that members which have not started yet never get the same port."""

from book.cluster import members


def test_no_port_is_handed_out_twice():
    ports = [port for _ in range(200) for port in members.free_ports(3)]
    assert len(set(ports)) == len(ports)
