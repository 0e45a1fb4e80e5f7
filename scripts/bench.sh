#!/usr/bin/env bash
# `npm run bench`: installs missing programs, then measures and prints a table and JSON (also in .cache/bench.json).
#   npm run bench                                       every bench
#   npm run bench -- --page                             writes docs/reference/performance.md and the README's table, in 65 minutes
#   npm run bench -- --page copies                      only its section on snapshots and backups, in 25 minutes
#   npm run bench -- --render .cache/bench-page.json    writes both again from the figures of that run
#   npm run bench -- run service memory network raft    only these
#   npm run bench -- peers --peer docker --peer nomad --peer kubernetes    30 replicas on one host, beside other orchestrators
#   npm run bench -- peers --without rest,scale         only the start of skep; update and kill can be left out too
#   npm run bench -- thousand programs                  1,000 containers on one host; the start of each program alone
#   npm run bench -- traffic                            from a changed traffic check until all nodes follow it
#   npm run bench -- any-node                           exec and logs of tasks on another node
#   npm run bench -- users                              requests with a user's key against --tlsverify
#   npm run bench -- dead-host                          from a pulled cable until the lost replica runs again
#   npm run bench -- failover                           writes to db:5432 after the primary's host dies, beside a client that asks all members
#   npm run bench -- power-cut                          the shop with x-failover: the time without orders, and the orders that are lost
#   npm run bench -- copy-cost                          what standby copies cost 2 GB of PostgreSQL under full load
#   npm run bench -- new-primary --peer 0.5.0           skep's share of a failover: from a new primary's check until clients reach it
#   npm run bench -- swarm-pull                         an image from a registry to five nodes
#   npm run bench -- rollout --peer docker              from a build to running on three nodes, beside Docker with a registry
#   npm run bench -- stack --peer docker                20 services on three hosts: the first deployment, and an update of all
#   npm run bench -- deploy --peer docker               examples/shop by skep deploy beside docker compose up -d --build: a changed line, and no change
#   npm run bench -- size                               the update of one service, and rest, among 200 services and among 2,500 tasks
#   npm run bench -- http-cpu                           CPU per request of the HTTP proxy with each HAProxy, beside 0.3.0, HAProxy by hand and Traefik
#   npm run bench -- http-cpu network --without versions,tables    only this skep and HAProxy; not the cost of large network tables
#   npm run bench -- network --peer docker --without tables,overlay    only public and private published ports
#   npm run bench -- http-routes http-changes           a new route beside 1,000 names; requests lost while the swarm changes
#   npm run bench -- wake --peer docker                 from a sleeping service to its first answer, beside a scale from 0 to 1
#   npm run bench -- autoscale idle-services            the replicas for a fivefold load; the CPU for sleeping services and schedules
#   npm run bench -- at-rest --peer 0.5.0               the leader's writes, CPU and memory with 200 healthy services
#   npm run bench -- dashboard                          its size, drawing 5,000 tasks, memory over ten minutes of updates
#   npm run bench -- lists                              commands and pages with 4 and 40 stacks and 2,000 moments; a dead site in the dashboard
#   npm run bench -- move                               a move of a volume, beside rsync itself
#   npm run bench -- migrate                            the pause of a stack and of a project that move from Docker, beside its three parts
#   npm run bench -- hosts                              node add over ssh: three hosts beside one
#   npm run bench -- standby --peer 0.5.0               the freeze and the bytes of a standby copy's round, on ext4 and btrfs
#   npm run bench -- backup                             the pause for a backup on xfs, btrfs and ext4
#   npm run bench -- database-copies file-copies --peer restic --peer 0.6.0    pauses, CPU and bytes of all copies, with 2 GB of memory and 125 MB/s
#   npm run bench -- database-copies --gigabytes 1,5 --without deploy,standby:5    other sizes (or --files), without a part or peer, at all sizes or one.
#                                                       The parts are snapshots, deploy, restart, backups, incremental, restore, and standby or else failover
#   npm run bench -- empty-stacks --peer 0.6.0          the CPU of backup now for 40 stacks without data
#   npm run bench -- tracker-cost                       what the tracking of changes costs PostgreSQL's rate
#   npm run bench -- fork --without xfs,btrfs           a fork of PostgreSQL beside cp -a and a start
#   npm run bench -- --peer docker                      compared with the dockerd on the PATH, or else the distribution's
#   npm run bench -- thousand scale --peer 0.5.0        compared with that release, built from the git history
#   npm run bench -- build pull --peer buildah          compared with buildah, if it is installed
#   npm run bench -- writes --peer etcd                 replicated writes beside etcd's
#   npm run bench -- run --peer podman                  compared with podman, if it is installed
#   npm run bench -- compose --compose PROGRAM          skep compose beside another program (docker-compose on the PATH)
#   npm run bench -- projects --project FOLDER[:FILE] --image BASE.tar    builds of a project, with the images that it needs
#   npm run bench -- large-pull --registry FOLDER       keeps the images of pulls there for the next run
#   npm run bench -- scale --nodes 1000,5000 --tasks 10000,100000    swarms of simulated nodes, and how the cost grows
#   npm run bench -- --scale 0.2                        fewer repetitions, for a quick look
set -euo pipefail
cd "$(dirname "$0")/.."
case " $* " in *" --render"[\ =]*) exec node --import tsx test/bench/page/main.ts "$@" ;; esac
main=test/bench/main.ts
# A peer is installed only if it is measured.
setup=(--bench)
case " $* " in *" --peer docker "*|*" --peer=docker "*|*" migrate "*) setup+=(--peer) ;; esac
for name in nomad kubernetes; do
  case " $* " in *" --peer $name "*|*" --peer=$name "*) setup+=("--$name") ;; esac
done
case " $* " in *" --page "*) setup+=(--nomad --kubernetes); main=test/bench/page/main.ts ;; esac
# The benches of copies need only what the tests need.
of_copies='^( (--page|copies|database-copies|file-copies|empty-stacks|tracker-cost))+( --.*)?$'
if [[ " $*" =~ $of_copies && "$*" != --page ]]; then setup=(--test); fi
bash scripts/setup.sh "${setup[@]}" >&2
case " ${setup[*]} " in *" --peer "*|*" --nomad "*)
  [ -x .cache/debian-buildx/bin/docker-buildx ] || bash scripts/fetch-buildx.sh .cache/debian-buildx >&2 ||
    echo "cannot unpack Debian's buildx, which the bench deploy needs" >&2 ;;
esac
# The lab's shortcuts for tests would change the figures.
export SKEP_LAB_PLAIN=1
exec node --expose-gc --import tsx $main "$@"
