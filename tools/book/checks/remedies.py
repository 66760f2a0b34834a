"""The check `remedies`: following the advice in error messages and the manual recovers the data."""

import tempfile
from collections.abc import Callable, Mapping
from contextlib import closing
from functools import partial
from pathlib import Path

from book.checks import code
from book.checks.outcome import Context, Outcome
from book.cluster import stock_etcd
from book.common.refusal import Refusal
from book.lab.remedies import manual_remedies, message_remedies
from book.lab.remedies.remedy_sandbox import Sandbox

PAGES = manual_remedies.PAGES
Scenario = Callable[[Sandbox], None]


def scenarios() -> dict[str, Scenario]:
    once: list[Scenario] = [
        message_remedies.witness_directory,
        message_remedies.etcd_directory,
        message_remedies.etcd_in_our_directory,
        message_remedies.etcds_data_moved_in,
        message_remedies.default_directory,
        message_remedies.deleted_segment,
        message_remedies.program_file,
        message_remedies.damaged_log,
        message_remedies.backup_without_checksum,
        message_remedies.bumped_revision,
        message_remedies.new_peer_url,
        message_remedies.deleted_witness_data,
        manual_remedies.restored_by_two_programs,
        manual_remedies.restore_in_place,
        manual_remedies.raftkv_backup,
        manual_remedies.raftetcd_backup,
        manual_remedies.database_file,
        manual_remedies.lost_disk,
        manual_remedies.compaction,
        manual_remedies.quota_alarm,
    ]
    for_each_store: list[Callable[[Sandbox, str], None]] = [
        message_remedies.other_programs_data,
        message_remedies.lost_log,
        message_remedies.damaged_identity,
        message_remedies.interrupted_restore,
        message_remedies.two_restores,
        message_remedies.help_texts,
        message_remedies.new_name_and_address,
        message_remedies.one_member_restored,
        message_remedies.deleted_data,
        message_remedies.deleted_data_of_a_majority,
        manual_remedies.forced_cluster,
        manual_remedies.forced_by_mistake,
        manual_remedies.lost_majority,
    ]
    found = {scenario.__name__: scenario for scenario in once}
    for each in for_each_store:
        for program in message_remedies.STORES:
            found[f"{each.__name__} ({program})"] = partial(_with_program, each, program)
    return found


def _with_program(scenario: Callable[[Sandbox, str], None], program: str, box: Sandbox) -> None:
    scenario(box, program)


def run(programs: Mapping[str, Path], selected: Mapping[str, Scenario]) -> Outcome:
    outcome = Outcome()
    for name, scenario in selected.items():
        with (
            tempfile.TemporaryDirectory(prefix="book-remedies-") as folder,
            closing(Sandbox(programs, Path(folder))) as box,
        ):
            try:
                scenario(box)
                outcome.passed += 1
            except (Refusal, OSError) as failure:
                outcome.failed += 1
                outcome.log += f"{name}: {failure}\n"
    return outcome


def check(_: Context) -> Outcome:
    found = stock_etcd.programs()
    if not found:
        return Outcome(skipped="etcd is not installed, and Debian's package is not available")
    programs = {name: code.program(name) for name in message_remedies.PROGRAMS}
    return run(programs | {"etcd": Path(found[0]), "etcdctl": Path(found[1])}, scenarios())
