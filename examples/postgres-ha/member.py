"""What rebuild.py and pg_rewind know about this member and its primary."""
import json
import os
import re
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator, NamedTuple, Optional

import psycopg2
import yaml

CONFIG = yaml.safe_load(Path(os.environ['PATRONICTL_CONFIG_FILE']).read_text())
DATA = Path(CONFIG['postgresql']['data_dir'])
# This file holds the last position at which the member saw its cluster acknowledge commits.
ACKNOWLEDGED = DATA.with_name('acknowledged.json')
# Without these options, a connection to a host that has died would hang for hours.
TIMEOUTS = 'connect_timeout=10 keepalives_idle=10 keepalives_interval=5 keepalives_count=4 tcp_user_timeout=30000'


class Position(NamedTuple):
    """A point in a database's history. Each failover begins a timeline."""
    system: str
    timelines: list[list[int]]  # Each has its number, and the LSN at which it ends.

    def includes(self, other: 'Position') -> bool:
        *earlier, (timeline, lsn) = other.timelines
        if other.system != self.system or self.timelines[:len(earlier)] != earlier:
            return False
        return any(number == timeline and end >= lsn for number, end in self.timelines[len(earlier):][:1])

    def at(self, lsn: int) -> 'Position':
        return Position(self.system, [*self.timelines[:-1], [self.timelines[-1][0], lsn]])


def log(text: str) -> None:
    print(f'rebuild: {text}', file=sys.stderr, flush=True)


def parse_lsn(text: str) -> int:
    high, low = text.split('/')
    return int(high, 16) << 32 | int(low, 16)


def parse_history(text: str) -> list[list[int]]:
    return [[int(number), parse_lsn(lsn)] for number, lsn in re.findall(r'^(\d+)\t(\S+)', text, re.M)]


class Server:
    """A connection that takes SQL, and the commands of https://www.postgresql.org/docs/15/protocol-replication.html."""

    def __init__(self, cursor) -> None:
        self.cursor = cursor

    def rows(self, sql: str, *values: object) -> list[tuple]:
        self.cursor.execute(sql, values or None)
        return self.cursor.fetchall()

    def value(self, sql: str, *values: object):
        return next((row[0] for row in self.rows(sql, *values)), None)

    def position(self) -> Position:
        system, timeline, lsn, _ = self.rows('IDENTIFY_SYSTEM')[0]
        history = self.rows(f'TIMELINE_HISTORY {timeline}')[0][1] if int(timeline) > 1 else ''
        return Position(system, [*parse_history(history), [int(timeline), parse_lsn(lsn)]])


@contextmanager
def connect(host: Optional[str] = None) -> Iterator[Server]:
    """Without a host, it connects to this member's socket."""
    login = CONFIG['postgresql']['authentication']['superuser']
    connection = psycopg2.connect(TIMEOUTS, host=host, user=login['username'], password=login['password'],
                                  dbname='postgres', replication='database', application_name='rebuild')
    try:
        connection.autocommit = True
        yield Server(connection.cursor())
    finally:
        connection.close()


def read_control_file() -> dict[str, str]:
    """Returns the fields that pg_controldata prints, or none if the data is incomplete."""
    printed = subprocess.run(['pg_controldata', DATA], env={**os.environ, 'LC_ALL': 'C'}, capture_output=True, text=True)
    return dict(re.findall(r'^(.+?): +(.*)$', printed.stdout, re.M)) if printed.returncode == 0 else {}


def read_acknowledged() -> Optional[Position]:
    return Position(*json.loads(ACKNOWLEDGED.read_text())) if ACKNOWLEDGED.exists() else None


def write_acknowledged(position: Position) -> None:
    draft = ACKNOWLEDGED.with_suffix('.new')
    with draft.open('w') as file:
        json.dump(position, file)
        file.flush()
        os.fsync(file.fileno())
    draft.rename(ACKNOWLEDGED)
