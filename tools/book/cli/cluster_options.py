"""The options that `./book cluster` and `./book own run` share."""

import typer

PAGE_PORT = typer.Option(
    None,
    "--port",
    show_default=False,
    help="Port of the web page that shows the cluster. Default: 8008, or the next free port.",
)
CLIENT_PORT = typer.Option(
    2379,
    "--client-port",
    min=1,
    max=2700,
    help="Client port of the first member. etcd also uses 2379 by default. Each further member "
    "adds 5000, and the limit keeps all ports below Linux's ephemeral range.",
)
