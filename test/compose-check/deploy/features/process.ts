/** The keys that decide which program runs, as whom, and with which variables and rights. */
import { checked, merge, plain, without, type Feature } from '../draft.js'

const platform = `linux/${process.arch === 'x64' ? 'amd64' : process.arch}`

export const processFeatures: readonly Feature[] = [
  plain('command line', 30, { command: 'serve "two words"' }, { command: ['serve', '$$HOME', '{{ title }}'] }),
  plain('command line', 15, { entrypoint: '/probe/other' }, { entrypoint: ['/probe/other', 'first'] }),
  plain('directory', 20, { working_dir: '/own' }, { working_dir: '/tmp' }),
  plain('status Uid', 25, { user: 'www-data' }, { user: '1000' }, { user: '1000:8' }, { user: 'nobody:mail' }),
  plain('status Groups', 15, { group_add: ['mail', '4242'] }),
  plain('is process 1', 20, { init: true }, { init: false }),
  plain('standard streams', 10, { tty: true }, { stdin_open: true }, { tty: true, stdin_open: true }),
  plain('variable VERSION', 10, { platform }, { platform: '' }),
  plain('variable VERSION', 10, { pull_policy: 'missing' }, { pull_policy: 'always' }, { pull_policy: 'daily' }),
  plain('status CapBnd', 15, { cap_add: ['NET_ADMIN', 'cap_sys_nice'] }),
  plain('status CapBnd', 15, { cap_drop: ['MKNOD', 'NET_RAW'] }, { cap_drop: ['ALL'], cap_add: ['CHOWN'] }),

  plain('status NoNewPrivs', 15, { security_opt: ['no-new-privileges:true'] }, { security_opt: ['no-new-privileges'] }),
  plain('status Seccomp', 8, { security_opt: ['seccomp=unconfined'] }, { security_opt: ['seccomp:unconfined'] }),
  plain('namespace user', 4, { userns_mode: 'host' }),
  plain('namespace cgroup', 8, { cgroup: 'host' }, { cgroup: 'private' }),
  plain('status Uid', 4, { isolation: 'default' }, { runtime: 'runc' }),
  checked(
    'device',
    10,
    'stat -c "%t:%T %a" /dev/probe',
    { devices: ['/dev/zero:/dev/probe'] },
    { devices: [{ source: '/dev/full', target: '/dev/probe', permissions: 'r' }] },
  ),
  {
    // 240 is a number for local use, which no driver has. So the error says whether the rule lets the device be opened.
    ...checked('device rule', 6, 'mknod /dev/ruled c 240 1; cat /dev/ruled 2>&1', {
      device_cgroup_rules: ['c 240:1 rwm'],
    }),
    fits: without('user', 'cap_drop'),
  },
  plain(
    'variable ODD',
    40,
    { environment: { ODD: '{{ created_year }}/{{ title }}' } },
    { environment: { ODD: '(&(uid={{username}})(a=$$b))' } },
    { environment: { ODD: '{{.Name}} {{', EMPTY: '' } },
    { environment: { ODD: 'a=b "c" # d', NUMBER: 1.5, UNSET: null } },
  ),
  {
    shownBy: 'variable FILLED',
    percent: 20,
    add({ project }) {
      project.files['.env'] = 'FROM_DOTENV="from .env"\n'
      project.variables['FROM_SHELL'] = 'from the shell'
      return { environment: { FILLED: '${FROM_DOTENV} ${MISSING:-default} ${FROM_SHELL:?}', FROM_SHELL: null } }
    },
  },
  {
    shownBy: 'variable FROM_FILE',
    percent: 20,
    add({ project, pick }) {
      project.files['app.env'] = "# A comment.\nFROM_FILE='{{ a }} $b'\nPORT=1\n"
      const long = [
        { path: 'app.env', format: 'raw' },
        { path: 'absent.env', required: false },
      ]
      return { env_file: pick<unknown>('app.env', long) }
    },
  },
  {
    shownBy: 'variable INHERITED',
    percent: 10,
    add({ project }) {
      project.files['common.yml'] = { services: { base: { environment: { INHERITED: 'yes', PORT: '1' } } } }
      return { extends: { file: 'common.yml', service: 'base' } }
    },
  },
  {
    shownBy: 'labels',
    percent: 20,
    add({ service, project, pick }) {
      service.settings['labels'] = ({ Config: config }) =>
        Object.entries(config?.Labels ?? {})
          .filter(([name]) => name.startsWith('org.example.'))
          .sort()
      project.files['app.labels'] = 'org.example.file=yes\n'
      const rule = { 'org.example.rule': 'Host(`{{ name }}`)' }
      return pick({ labels: rule }, { labels: ['org.example.bare'], label_file: 'app.labels' })
    },
  },
  {
    shownBy: 'log driver',
    percent: 10,
    add({ service, pick }) {
      service.settings['log driver'] = ({ HostConfig: host }) => [
        host?.LogConfig?.Type,
        host?.LogConfig?.Config?.['max-size'],
      ]
      return { logging: { driver: pick('json-file', 'local'), options: { 'max-size': '1m' } } }
    },
  },
  {
    shownBy: 'built',
    percent: 6,
    fits: ({ service }) => service.keys['image'] === 'probe:1' && without('pull_policy', 'platform')({ service }),
    add({ service, project }) {
      const stages = 'FROM probe:1 AS wanted\nARG WORD\nENV BUILT=$WORD\nCOPY code /code\nFROM probe:2\n'
      merge(project.files, { 'app/code': 'code', 'app/Other.Dockerfile': stages })
      service.checks['built'] = 'echo "$BUILT $(cat /code)"'
      service.settings['label of the build'] = ({ Config: config }) => config?.Labels?.['org.build']
      delete service.keys['image']
      return {
        build: {
          context: 'app',
          dockerfile: 'Other.Dockerfile',
          target: 'wanted',
          args: { WORD: 'word' },
          labels: { 'org.build': 'yes' },
        },
      }
    },
  },
]
