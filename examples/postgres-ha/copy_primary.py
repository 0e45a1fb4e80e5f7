#!/usr/bin/python3
"""
Patroni runs this script to fill a member: https://patroni.readthedocs.io/en/latest/replica_bootstrap.html#building-replicas.
A copy gets the data directory's name only when it is complete, so that a crash never leaves half of one there.
"""
import errno
import os
import shutil
import subprocess
import sys
import time

from psycopg2.extensions import make_dsn, parse_dsn

from member import ACKNOWLEDGED, CONFIG, DATA, TIMEOUTS, connect, log

PARTIAL = DATA.with_name('copy.partial')
COPY = DATA.with_name('copy')
REPLACED = DATA.with_name('replaced')
# A copy with this file is known to have all of the data that it replaces.
HAS_ALL = 'has_all_old_data'


def remove(*directories: os.PathLike) -> None:
    for directory in directories:
        shutil.rmtree(directory, ignore_errors=True)


def make_copy(host: str) -> None:
    """Copies the primary to PARTIAL. Raises an OSError with ENOSPC if the disk is full."""
    remove(PARTIAL)
    # The member's slot keeps the WAL that is written until the copy has started. A lost slot would keep nothing.
    slot = CONFIG['name'].replace('-', '_')
    with connect(host) as primary:
        primary.rows("SELECT pg_drop_replication_slot(slot_name), pg_create_physical_replication_slot(slot_name, true)"
                     " FROM pg_replication_slots WHERE slot_name = %s AND wal_status = 'lost'", slot)
        has_slot = primary.value('SELECT true FROM pg_replication_slots WHERE slot_name = %s', slot)
    login = CONFIG['postgresql']['authentication']['replication']
    source = make_dsn(TIMEOUTS, host=host, user=login['username'])
    result = subprocess.run(
        ['pg_basebackup', '-d', source, '-D', PARTIAL, '--checkpoint=fast', '-w', *(['-S', slot] if has_slot else [])],
        env={**os.environ, 'LC_ALL': 'C', 'PGPASSWORD': login['password']}, stderr=subprocess.PIPE, text=True)
    if result.returncode != 0:
        remove(PARTIAL)
        is_full = os.strerror(errno.ENOSPC) in result.stderr
        raise OSError(errno.ENOSPC if is_full else errno.EIO, f'cannot copy {host}: {result.stderr.strip()}')


def install(host: str) -> None:
    """rebuild.py has made the copy beforehand, unless the member is empty, or is to delete its data first."""
    if not COPY.exists():
        remove(REPLACED)
        if DATA.exists():
            DATA.rename(REPLACED)
        remove(REPLACED)
        make_copy(host)
        PARTIAL.rename(COPY)
    elif DATA.exists() and (COPY / HAS_ALL).exists():
        remove(REPLACED)
        DATA.rename(REPLACED)
    elif DATA.exists():
        kept = DATA.with_name(time.strftime('kept-%Y%m%d-%H%M%S'))
        DATA.rename(kept)
        log(f'the old data may have commits that {host} lacks. It stays in {kept} until you remove it')
    ACKNOWLEDGED.unlink(missing_ok=True)
    (COPY / HAS_ALL).unlink(missing_ok=True)
    COPY.rename(DATA)
    log(f'this member has a new copy of {host}')


if __name__ == '__main__':
    options = dict(argument.split('=', 1) for argument in sys.argv[1:])
    install(parse_dsn(options['--connstring'])['host'])
