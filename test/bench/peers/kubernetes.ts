import { readFileSync } from 'node:fs'
import { connect } from 'node:tls'
import { connectFrom } from '../../lab/underlay.js'
import { issueCertificate } from '../../support/http/issue-certificate.js'
import { apiClient, retry, type Api } from './api-client.js'
import { programsPath, type Box } from './box.js'
import { findPrograms } from './find-programs.js'
import { imagesPath, sandboxImage, webImage } from './images.js'
import { containerdPrograms } from './swarms.js'
import type { System } from './system.js'

const programs = [
  ...['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet', 'ctr', ...containerdPrograms],
  // The plugins of CNI.
  ...['bridge', 'host-local', 'loopback'],
]
const paths = {
  authority: '/etc/kubernetes/ca.pem',
  certificate: '/etc/kubernetes/cert.pem',
  key: '/etc/kubernetes/key.pem',
  tokens: '/etc/kubernetes/tokens.csv',
  kubeconfig: '/etc/kubernetes/kubeconfig',
  // The default is in /usr, which a box cannot write.
  volumePlugins: '/var/lib/volume-plugins',
}
const token = 'bench'
const ports = { etcd: 2379, api: 6443 }
const deploymentPath = '/apis/apps/v1/namespaces/default/deployments/web?fieldManager=bench'

/** Without CAP_SYS_RESOURCE, a sandbox starts only with `restrict_oom_score_adj`. */
const containerdConfig = `version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${sandboxImage}"
restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "${programsPath}"
`

/** The upstream programs, each in its own process. kube-proxy and DNS are left out. */
export const kubernetes: System = {
  name: 'Kubernetes',
  findPrograms: () => findPrograms('Kubernetes', programs, '"scripts/setup.sh --kubernetes", which needs micromamba'),
  async configure(box) {
    const authority = await issueCertificate('bench')
    const { pem, keyPem } = await issueCertificate(box.host.ipv4, authority)
    box.write(paths.authority, authority.pem)
    box.write(paths.certificate, pem)
    box.write(paths.key, keyPem)
    box.write(paths.tokens, `${token},admin,admin,system:masters\n`)
    const name = 'bench'
    box.write(paths.kubeconfig, {
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': name,
      contexts: [{ name, context: { cluster: name, user: name } }],
      clusters: [{ name, cluster: { server: serverOf(box), 'certificate-authority': paths.authority } }],
      users: [{ name, user: { token } }],
    })
    box.write('/etc/containerd/config.toml', containerdConfig)
    const bridge = { type: 'bridge', isDefaultGateway: true, ipam: { type: 'host-local', subnet: '10.244.0.0/24' } }
    box.write('/etc/cni/net.d/pods.conflist', { cniVersion: '1.0.0', name: 'pods', plugins: [bridge] })
  },
  async start(box, parallelism) {
    const api = await startApiServer(box)
    const kubeconfig = `--kubeconfig=${paths.kubeconfig}`
    box.startDaemon(
      'kube-controller-manager',
      ...[kubeconfig, `--root-ca-file=${paths.authority}`],
      ...[`--service-account-private-key-file=${paths.key}`, `--flex-volume-plugin-dir=${paths.volumePlugins}`],
    )
    box.startDaemon('kube-scheduler', kubeconfig)
    box.startDaemon('kubelet', kubeconfig, '--oom-score-adj=0', `--volume-plugin-dir=${paths.volumePlugins}`)
    return (replicas, version) =>
      api('PATCH', deploymentPath, deploymentOf(replicas, version, parallelism), 'application/apply-patch+yaml')
  },
}

const serverOf = ({ host }: Box): string => `https://${host.ipv4}:${ports.api}`

/** Also starts containerd, which imports the images meanwhile. */
async function startApiServer(box: Box): Promise<Api> {
  const { netns, ipv4 } = box.host
  box.startDaemon('etcd', '--data-dir=/var/lib/etcd')
  box.startDaemon('containerd')
  const etcd = apiClient(() => connectFrom(netns, '127.0.0.1', ports.etcd))
  await retry('etcd answers', () => etcd('GET', '/version'))
  box.startDaemon(
    'kube-apiserver',
    ...[`--etcd-servers=http://127.0.0.1:${ports.etcd}`, `--token-auth-file=${paths.tokens}`],
    ...[`--tls-cert-file=${paths.certificate}`, `--tls-private-key-file=${paths.key}`],
    ...[`--service-account-key-file=${paths.certificate}`, `--service-account-signing-key-file=${paths.key}`],
    ...[`--service-account-issuer=${serverOf(box)}`, '--service-cluster-ip-range=10.96.0.0/16'],
  )
  box.run(`until ctr -n k8s.io images import ${imagesPath} </dev/null >/var/log/ctr.log 2>&1; do sleep 0.1; done`)
  const ca = readFileSync(box.pathOf(paths.authority))
  const dial = (): ReturnType<typeof connect> =>
    connect({ socket: connectFrom(netns, ipv4, ports.api), host: ipv4, ca })
  const api = apiClient(dial, { authorization: `Bearer ${token}` })
  await retry('kube-apiserver is ready', () => api('GET', '/readyz'), 100)
  return api
}

function deploymentOf(replicas: number, version: string, parallelism: number): object {
  const labels = { app: 'web' }
  const container = { name: 'web', image: webImage, imagePullPolicy: 'Never', args: [version] }
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: {
      replicas,
      strategy: { rollingUpdate: { maxUnavailable: parallelism, maxSurge: 0 } },
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { dnsPolicy: 'Default', containers: [container] } },
    },
  }
}
