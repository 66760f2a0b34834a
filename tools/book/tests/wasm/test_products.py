"""The names of products, and the errors for products that cannot be built."""

import pytest

from book.common.refusal import Refusal
from book.wasm import core, products


@pytest.mark.parametrize(
    "name", ["node", "disk", "exercise/majorities/the-middle-of-the-row", "listings/elections"]
)
def test_products_and_packs_are_known(name: str) -> None:
    assert products.known(name)


@pytest.mark.parametrize(
    "name",
    [
        "",
        "nodes",
        "exercise/",
        "exercise/../log",
        "listings/channels",
        "exercise/talking-to-a-cluster/one-beat",
    ],
)
def test_other_names_are_rejected(name: str) -> None:
    assert not products.known(name)
    with pytest.raises(Refusal, match="there is no product named"):
        products.make(name)


def test_a_missing_tool_is_named_with_the_remedy(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(core, "absent", lambda: "lld-19 is not installed")
    with pytest.raises(Refusal, match=r"cannot build node: lld-19 is not installed — run \./book"):
        products.make("node")
