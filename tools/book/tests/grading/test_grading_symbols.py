"""Tests which symbols an answer's object files may always use."""

import pytest

from book.grading.symbols import HARMLESS


@pytest.mark.parametrize("name", ["memcpy", "__memcpy_chk", "__snprintf_chk", "__strcat_chk"])
def test_computing_and_printing_are_allowed(name):
    assert HARMLESS.fullmatch(name)


@pytest.mark.parametrize("name", ["recv", "__recv_chk", "__read_chk", "__dprintf_chk", "dprintf"])
def test_io_on_descriptors_is_forbidden(name):
    assert not HARMLESS.fullmatch(name)


@pytest.mark.parametrize(
    "name",
    ["__aarch64_ldadd4_acq_rel", "__aarch64_cas8_relax", "__multf3", "__trunctfdf2", "__floatsitf"],
)
def test_the_compilers_helpers_on_arm64_are_harmless(name):
    assert HARMLESS.fullmatch(name)
