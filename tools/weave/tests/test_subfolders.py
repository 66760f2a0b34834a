"""The order and the size of the subfolders of server and etcdserver."""

import pytest

from weave.lint import subfolders


@pytest.mark.parametrize(
    ("file", "included", "is_allowed"),
    [
        ("server/driver/driver.cpp", "server/storage/state.hpp", True),
        ("server/driver/driver.cpp", "server/driver/reads.hpp", True),
        ("server/server.cpp", "server/metrics/metrics.hpp", True),
        ("server/storage/state.cpp", "server/driver/driver.hpp", False),
        ("server/driver/driver.cpp", "server/server.hpp", False),
        ("server/server.cpp", "server/testing/servers_test.hpp", False),
        ("server/storage/state_test.cpp", "server/testing/servers_test.hpp", True),
        ("etcdserver/rpc/service.hpp", "server/server.hpp", True),
        ("etcdserver/monitoring/call_metrics.cpp", "etcdserver/v3_server.hpp", False),
        ("server/misc/helpers.cpp", "server/storage/state.hpp", False),
    ],
)
def test_a_file_includes_only_earlier_folders(file, included, is_allowed):
    errors = list(subfolders.check(f"code/{file}", f'#include "{included}"\n'))
    assert len(errors) == (0 if is_allowed else 1)


def test_a_folder_has_at_most_fifty_files(tmp_path):
    folder = tmp_path / "code/etcdserver/services"
    folder.mkdir(parents=True)
    for number in range(50):
        (folder / f"{number}.cpp").touch()
    assert not list(subfolders.sizes(tmp_path))
    (folder / "extra.hpp").touch()
    (error,) = subfolders.sizes(tmp_path)
    assert "has 51 files" in str(error)
