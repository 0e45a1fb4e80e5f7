import { randomBytes } from 'node:crypto'
import { messageOf, unavailable } from '#base/errors.js'
import type { RemoteHost } from './remote-host.js'

/** One end of a path. Without a login, only its TCP ports can be probed. */
export interface ProbeEnd {
  name: string
  ip: string
  host: RemoteHost | undefined
}

export interface Path {
  from: ProbeEnd
  to: ProbeEnd
  port: number
  protocol: 'tcp' | 'udp'
}

/** A path counts as closed once every host has made this many attempts, two a second, while all were listening. */
const roundsMax = 8
const lineCharactersMax = 100

/**
 * Runs on each host until its input ends. It is Perl because every Debian and Ubuntu has perl-base before anything is
 * installed. It prints the number of each path that works, and "round" after each attempt.
 *
 * A raw socket gets a copy of each UDP packet that has passed the firewall (raw(7)), so it also works for ports that
 * skepd or the kernel holds. Its filter (SO_ATTACH_FILTER in socket(7)) admits only payloads that begin with "skep".
 */
const program = String.raw`
use strict; use Socket qw(:DEFAULT inet_pton SOCK_NONBLOCK);
$| = 1; alarm 900;
my ($nonce, @jobs) = @ARGV;
my (@raw, @listening, %connecting, %said);
sub passed { print "$_[0]\n" unless $said{$_[0]}++ }
sub open_to {
  my ($type, $ip, $port) = @_;
  my $family = $ip =~ /:/ ? AF_INET6 : AF_INET;
  socket(my $socket, $family, $type | SOCK_NONBLOCK, 0) or die "cannot open a socket for $ip: $!\n";
  my $packed = inet_pton($family, $ip);
  return ($socket, $family == AF_INET ? pack_sockaddr_in($port, $packed) : pack_sockaddr_in6($port, $packed));
}
for ([AF_INET, 28], [AF_INET6, 8]) {
  my ($family, $payload) = @$_;
  socket(my $socket, $family, SOCK_RAW | SOCK_NONBLOCK, 17) or next;
  my $filter = pack("(SCCL)*", 0x20, 0, 0, $payload, 0x15, 0, 1, unpack("N", "skep"), 6, 0, 0, 200, 6, 0, 0, 0);
  setsockopt($socket, SOL_SOCKET, 26, pack("S x![P] P", 4, $filter));
  push @raw, $socket;
}
@raw or die "cannot open a raw socket: $!\n";
for (grep /^listen/, @jobs) {
  my (undef, $ip, $port) = split /,/;
  my ($socket, $address) = open_to(SOCK_STREAM, $ip =~ /:/ ? "::" : "0.0.0.0", $port);
  setsockopt($socket, SOL_SOCKET, SO_REUSEADDR, 1);
  push @listening, $socket if bind($socket, $address) && listen($socket, 1024);
}
while (1) {
  print "round\n";
  for (grep !/^listen/, @jobs) {
    my ($protocol, $ip, $port, $number) = split /,/;
    passed($number) if grep { getpeername $_ } @{$connecting{$number}};
    next if $said{$number};
    my ($socket, $address) = open_to($protocol eq "udp" ? SOCK_DGRAM : SOCK_STREAM, $ip, $port);
    if ($protocol eq "udp") { send($socket, "skep $nonce $number", 0, $address); next }
    connect($socket, $address);
    shift @{$connecting{$number}} if push(@{$connecting{$number}}, $socket) > 4;
  }
  for (1 .. 10) {
    exit if select(my $input = "\1", undef, undef, 0.05) > 0;
    for my $socket (@raw) {
      while (defined recv($socket, my $packet, 200, 0)) { passed($1) if $packet =~ /skep $nonce (\d+)/ }
    }
  }
}`

/** Sends packets along all paths at once, and returns those on which none arrives. It changes nothing on the hosts. */
export async function findClosedPaths<T extends Path>(paths: readonly T[]): Promise<T[]> {
  const nonce = randomBytes(8).toString('hex')
  const closed = new Map(paths.map((path, number) => [String(number), path]))
  const ends = [...new Set(paths.flatMap(({ from, to }) => [from, to]))]
  const probes = await Promise.all(
    ends.flatMap((end) =>
      end.host
        ? [
            end.host
              .start(['perl', '-e', program, nonce, ...listJobs(end, paths)])
              .then((session) => ({ end, session, rounds: 0 })),
          ]
        : [],
    ),
  )
  let isDone = false
  const finish = (): void => {
    isDone = true
    for (const { session } of probes) session.end()
  }
  const follow = async (probe: (typeof probes)[number]): Promise<void> => {
    let rest = ''
    for await (const text of probe.session.setEncoding('utf8') as AsyncIterable<string>) {
      const lines = `${rest}${text}`.split('\n')
      rest = (lines.pop() ?? '').slice(0, lineCharactersMax)
      for (const line of lines) {
        if (line !== 'round') closed.delete(line)
        else probe.rounds = probes.every(({ rounds }) => rounds > 0) ? probe.rounds + 1 : 1
      }
      if (!isDone && (closed.size === 0 || probes.every(({ rounds }) => rounds > roundsMax))) finish()
    }
    if (!isDone) throw unavailable('it has ended early')
  }
  // Each probe has to end, because it holds the port that skepd is about to open.
  await Promise.all(
    probes.map((probe) =>
      follow(probe).catch((thrown: unknown) => {
        finish()
        throw unavailable(`the check has failed on ${probe.end.name}: ${messageOf(thrown)}`, thrown)
      }),
    ),
  )
  return [...closed.values()]
}

function listJobs(end: ProbeEnd, paths: readonly Path[]): Set<string> {
  return new Set(
    paths.flatMap(({ from, to, port, protocol }, number) => {
      if (from === end) return [`${protocol},${to.ip},${port},${number}`]
      return to === end && protocol === 'tcp' ? [`listen,${to.ip},${port}`] : []
    }),
  )
}
