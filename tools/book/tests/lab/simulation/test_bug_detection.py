"""Tests which seed is credited with detecting a planted bug."""

import pytest

from book.lab.simulation import bugs


@pytest.mark.parametrize(("alone", "seed"), [('{"failed": 7}', 7), ('{"seeds": 1}', None)])
def test_a_seed_counts_only_if_it_also_fails_alone(tmp_path, alone, seed):
    simulate = tmp_path / "simulate"
    simulate.write_text(f"""#!/bin/sh\n[ $1 = 7 ] && echo '{alone}' || echo '{{"failed": 7}}'\n""")
    simulate.chmod(0o755)
    assert bugs.detect(simulate, "true", 1).seed == seed
