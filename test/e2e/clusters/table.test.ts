import { patroni } from '../../support/clusters/patroni.js'
import { describeClusters } from './describe-clusters.js'
import { etcdAsOneService, etcdAsThreeServices } from './programs/etcd.js'
import { nats } from './programs/nats.js'
import { redis } from './programs/redis.js'
import { steps } from './steps.js'

const programs = [etcdAsOneService, etcdAsThreeServices, nats, redis, patroni]

/** Without a variable, a part runs that needs little CPU time. The guide's test has Patroni. */
const { CLUSTERS: rows, CLUSTER_STEPS: columns = rows === undefined ? '^an update|never joins' : 'all' } = process.env

const select = <T extends { name: string }>(all: T[], pattern: string): T[] =>
  all.filter(({ name }) => pattern === 'all' || new RegExp(pattern, 'i').test(name))

describeClusters(select(programs, rows ?? 'three services|redis'), select(steps, columns))
