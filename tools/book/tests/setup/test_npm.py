"""Tests that npm is downloaded and verified if the system has none."""

import base64
import hashlib
import io
import tarfile

import pytest

from book.common.refusal import Refusal
from book.setup import npm


@pytest.fixture
def registry(monkeypatch, tmp_path):
    """A folder with an archive that holds a program; the system has no npm."""
    archive = tmp_path / "registry" / "npm" / "-" / f"npm-{npm.VERSION}.tgz"
    archive.parent.mkdir(parents=True)
    with tarfile.open(archive, "w:gz") as packed:
        packed.addfile(tarfile.TarInfo("package/bin/npm-cli.js"), io.BytesIO())
    monkeypatch.setenv("npm_config_registry", f"{(tmp_path / 'registry').as_uri()}/")
    monkeypatch.setattr(npm.shutil, "which", lambda name: None)
    monkeypatch.setattr(npm, "OWN", tmp_path / "own" / npm.VERSION)
    return archive


def test_npm_is_downloaded_once(monkeypatch, registry):
    checksum = base64.b64encode(hashlib.sha512(registry.read_bytes()).digest()).decode()
    monkeypatch.setattr(npm, "SHA512", checksum)
    command = npm.command()
    assert command == ["node", str(npm.OWN / "bin" / "npm-cli.js")]
    registry.unlink()
    assert npm.command() == command


def test_an_archive_with_a_wrong_checksum_is_not_unpacked(registry):
    with pytest.raises(Refusal, match="does not match the checksum of the official npm"):
        npm.command()
    assert not npm.OWN.exists()


def test_a_failed_download_names_the_registry(registry):
    registry.unlink()
    with pytest.raises(Refusal, match="registry/npm/-/npm.* can't be fetched.*install npm"):
        npm.command()
