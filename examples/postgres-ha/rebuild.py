#!/usr/bin/python3
"""
Runs beside Patroni, and rebuilds a member that can never catch up: the primary no longer has the WAL that it needs, or
pg_rewind has failed. Patroni itself would wait for "patronictl reinit", which deletes the data before it copies.
"""
import errno
import json
import os
import re
import shutil
import time
from base64 import b64encode
from contextlib import suppress
from typing import NamedTuple, Optional
from urllib.request import ProxyHandler, Request, build_opener

import psutil
import psycopg2

from copy_primary import COPY, HAS_ALL, PARTIAL, REPLACED, make_copy, remove
from member import (CONFIG, DATA, Position, Server, connect, log, parse_history, parse_lsn, read_acknowledged,
                    read_control_file, write_acknowledged)

CHECK_SECONDS = 5
INSTALL_SECONDS = 600
# A member is rebuilt after so many checks without progress. Each failed attempt doubles the number.
STUCK_CHECKS_MIN, STUCK_CHECKS_MAX = 4, 120


class Stuck(NamedTuple):
    reason: str
    primary: str
    is_redundant: bool  # The primary is proven to have all of the member's data.
    has_other_replica: bool
    size: int


def ask_patroni(path: str, method: str = 'GET', body: Optional[dict] = None) -> bytes:
    """Calls https://patroni.readthedocs.io/en/latest/rest_api.html, and raises an error for a refusal."""
    api = CONFIG['restapi']
    login = b64encode('{username}:{password}'.format(**api['authentication']).encode()).decode()
    request = Request(f"http://{api['connect_address']}/{path}", body and json.dumps(body).encode(),
                      {'Authorization': f'Basic {login}'}, method=method)
    with build_opener(ProxyHandler({})).open(request, timeout=60) as response:
        return response.read()


def add_missing_parameters() -> None:
    """Patroni reads bootstrap.dcs only for a new cluster. What somebody has set since then stays."""
    wanted = CONFIG['bootstrap']['dcs']['postgresql']['parameters']
    present = json.loads(ask_patroni('config')).get('postgresql', {}).get('parameters', {})
    if missing := {name: value for name, value in wanted.items() if name not in present}:
        ask_patroni('config', 'PATCH', {'postgresql': {'parameters': missing}})
        log(f'added to the settings of the cluster: {json.dumps(missing)}')


def note_acknowledged(primary: Server) -> None:
    lsn = primary.value("SELECT min(flush_lsn) FROM pg_stat_replication WHERE sync_state = 'sync'")
    if lsn and (position := primary.position().at(parse_lsn(lsn))) != read_acknowledged():
        write_acknowledged(position)


def ask_member() -> tuple[Optional[Position], bool, Optional[str]]:
    """Returns its position, whether it takes part, and the host that it streams from. PostgreSQL may be down."""
    with suppress(psycopg2.OperationalError), connect() as own:
        source = own.value("SELECT sender_host FROM pg_stat_wal_receiver WHERE status = 'streaming'")
        return own.position(), bool(source) or not own.value('SELECT pg_is_in_recovery()'), source
    return None, False, None


def read_position(control: dict[str, str]) -> Position:
    """The data of a member that takes no connections reaches at least this far."""
    timeline, lsn = max(
        (int(control["Latest checkpoint's TimeLineID"]), parse_lsn(control['Latest checkpoint location'])),
        (int(control["Min recovery ending loc's timeline"]), parse_lsn(control['Minimum recovery ending location'])))
    history = DATA / 'pg_wal' / f'{timeline:08X}.history'
    earlier = parse_history(history.read_text()) if history.exists() else []
    return Position(control['Database system identifier'], [*earlier, [timeline, lsn]])


def lacks_wal(files: list[str], start_lsn: int, end_lsn: int, segment_bytes: int) -> bool:
    names = [name for name in files if re.fullmatch('[0-9A-F]{24}', name)]
    present = {(int(name[8:16], 16) << 32) // segment_bytes + int(name[16:], 16) for name in names}
    return any(segment not in present for segment in range(start_lsn // segment_bytes, end_lsn // segment_bytes))


def compare(own: Optional[Position], primary: Server, host: str) -> Optional[tuple[str, bool]]:
    """Returns why the member cannot follow the primary, and whether the primary has all of its data."""
    theirs, control = primary.position(), read_control_file()
    if not control:
        return 'its data is incomplete', False
    if control['Database system identifier'] != theirs.system:
        raise RuntimeError(f'{host} has another database, so this member keeps its data')
    if not theirs.includes(own or read_position(control)):
        return f'it has WAL that {host} lacks, and was not rewound', False
    label = DATA / 'backup_label'
    if own:
        start_lsn = own.timelines[-1][1]
    elif label.exists():
        start_lsn = parse_lsn(re.search(r'START WAL LOCATION: (\S+)', label.read_text())[1])
    else:
        start_lsn = parse_lsn(control["Latest checkpoint's REDO location"])
    segment_bytes = int(control['Bytes per WAL segment'])
    files = [name for name, in primary.rows('SELECT name FROM pg_ls_waldir()')]
    if not lacks_wal(files, start_lsn, theirs.timelines[-1][1], segment_bytes):
        return None
    # Rewound data is of no use without the WAL up to the point where it becomes consistent.
    consistent_lsn = parse_lsn(control['Minimum recovery ending location'])
    is_unusable = lacks_wal(os.listdir(DATA / 'pg_wal'), start_lsn, consistent_lsn, segment_bytes)
    has_acknowledged = theirs.includes(read_acknowledged() or theirs)
    return f'{host} no longer has the WAL that it needs', has_acknowledged and (own is not None or is_unusable)


def diagnose() -> Optional[Stuck]:
    """Returns nothing unless the member is stuck, and a primary of its database can be copied."""
    own, takes_part, _ = ask_member()
    if takes_part or not (DATA.exists() and any(DATA.iterdir())):
        return None
    cluster = json.loads(ask_patroni('cluster'))
    leader = next((member for member in cluster['members'] if member['role'] == 'leader'), None)
    if not leader or leader['name'] == CONFIG['name'] or cluster.get('pause'):
        return None
    with connect(leader['host']) as primary:
        # Patroni rewinds a member only after the new primary's first checkpoint.
        timeline = primary.value('SELECT timeline_id FROM pg_control_checkpoint() WHERE NOT pg_is_in_recovery()')
        found = timeline == primary.position().timelines[-1][0] and compare(own, primary, leader['host'])
        if not found:
            return None
        replicas = primary.value(
            "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'sync'")
        size = primary.value('SELECT sum(pg_database_size(oid)) FROM pg_database')
        return Stuck(found[0], leader['host'], found[1], replicas > 0, int(size))


def look_at_recovery() -> tuple[bool, str]:
    """Returns whether Patroni is repairing or replacing the data, and the WAL segment that PostgreSQL replays."""
    is_busy, segment = False, ''
    for process in psutil.process_iter(['cmdline', 'cwd']):
        line = ' '.join(process.info['cmdline'] or [])
        is_busy |= str(DATA) in line and bool(re.search(r'pg_rewind|--single|copy_primary', line))
        if process.info['cwd'] == str(DATA) and (title := re.search(r'startup .* [0-9A-F]{8}([0-9A-F]{16})', line)):
            segment = title[1]
    return is_busy, segment


def rebuild(stuck: Stuck) -> None:
    log(f'this member cannot catch up, because {stuck.reason}. Copying {stuck.primary}')
    remove(COPY, PARTIAL, REPLACED)
    try:
        # The copy also has the WAL that is written meanwhile.
        if shutil.disk_usage(DATA).free < 1.5 * stuck.size:
            raise OSError(errno.ENOSPC, 'the disk is too small')
        make_copy(stuck.primary)
    except OSError as error:
        if error.errno != errno.ENOSPC:
            raise
    # A copy can take hours, in which anything may have changed.
    now = diagnose()
    if not now or now.primary != stuck.primary or look_at_recovery()[0]:
        return remove(PARTIAL)
    if PARTIAL.exists():
        if now.is_redundant:
            (PARTIAL / HAS_ALL).touch()
        PARTIAL.rename(COPY)
    elif now.is_redundant and now.has_other_replica:
        log('there is no room for a second copy. Deleting the old data first, which two other members have')
    else:
        raise RuntimeError('there is no room for a second copy, and the old data may be needed. Enlarge the disk')
    ask_patroni('reinitialize', 'POST', {'force': True})
    # If a check removed the copy before Patroni has taken it, copy_primary.py would delete the data first.
    deadline = time.monotonic() + INSTALL_SECONDS
    while COPY.exists() and time.monotonic() < deadline:
        time.sleep(0.2)


class Watch:
    def __init__(self) -> None:
        self.has_added_parameters = False
        self.stuck_checks, self.checks_needed, self.segment = 0, STUCK_CHECKS_MIN, ''

    def check(self) -> None:
        own, takes_part, source = ask_member()
        if takes_part:
            return self.check_working(own, source)
        is_busy, segment = look_at_recovery()
        if is_busy:
            return
        has_advanced, self.segment = segment > self.segment, max(segment, self.segment)
        stuck = None if has_advanced else diagnose()
        self.stuck_checks = self.stuck_checks + 1 if stuck else 0
        if self.stuck_checks >= self.checks_needed:
            self.stuck_checks, self.checks_needed, self.segment = 0, min(2 * self.checks_needed, STUCK_CHECKS_MAX), ''
            rebuild(stuck)

    def check_working(self, own: Position, source: Optional[str]) -> None:
        with connect(source) as primary:
            # PostgreSQL says "streaming" for a moment at each attempt, even to a primary that lacks this member's commits.
            if not primary.position().includes(own):
                return
            self.stuck_checks, self.checks_needed, self.segment = 0, STUCK_CHECKS_MIN, ''
            remove(COPY, PARTIAL, REPLACED)
            note_acknowledged(primary)
        if source and not self.has_added_parameters:
            add_missing_parameters()
            self.has_added_parameters = True


def main() -> None:
    watch, last_error = Watch(), ''
    while True:
        time.sleep(CHECK_SECONDS)
        try:
            watch.check()
        except Exception as error:  # The primary, Patroni or etcd may be away, and the next check tries again.
            if str(error) != last_error:
                log((last_error := str(error)).strip())


if __name__ == '__main__':
    main()
