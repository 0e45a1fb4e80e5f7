import { AlertsClient } from './alerts.js'
import { BackupDrillsClient } from './backup-drills.js'
import { BackupRunsClient } from './backup-runs.js'
import { BackupContentsClient } from './backup-contents.js'
import { BuildClient } from './build.js'
import type { Client } from './client.js'
import { ContainersClient } from './containers.js'
import { ExecClient } from './exec.js'
import { ConfigsClient, SecretsClient } from './file-objects.js'
import { HttpRoutesClient } from './http-routes.js'
import { ImagesClient } from './images.js'
import { MigrationClient } from './migration.js'
import { NetworksClient } from './networks.js'
import { PlansClient } from './plans.js'
import { PluginsClient } from './plugins.js'
import { RebalanceClient } from './rebalance.js'
import { ServicesClient } from './services.js'
import { StackRestoresClient } from './stack-restores.js'
import { StacksClient } from './stacks.js'
import { SwarmBackupsClient } from './swarm-backups.js'
import { NodesClient, SwarmClient, TasksClient } from './swarm.js'
import { SystemClient } from './system.js'
import { IssuersClient } from './issuers.js'
import { TakeoversClient } from './takeovers.js'
import { UsersClient } from './users.js'
import { VolumesClient } from './volumes.js'

/** The Engine API of one daemon, with typed calls for each noun. Connects on the first call. */
export class EngineApi {
  readonly alerts: AlertsClient
  readonly backupDrills: BackupDrillsClient
  readonly backupRuns: BackupRunsClient
  readonly backupContents: BackupContentsClient
  readonly build: BuildClient
  readonly containers: ContainersClient
  readonly exec: ExecClient
  readonly images: ImagesClient
  readonly migration: MigrationClient
  readonly networks: NetworksClient
  readonly http: HttpRoutesClient
  readonly volumes: VolumesClient
  readonly plugins: PluginsClient
  readonly swarm: SwarmClient
  readonly swarmBackups: SwarmBackupsClient
  readonly rebalance: RebalanceClient
  readonly nodes: NodesClient
  readonly services: ServicesClient
  readonly restores: StackRestoresClient
  readonly stacks: StacksClient
  readonly takeovers: TakeoversClient
  readonly tasks: TasksClient
  readonly secrets: SecretsClient
  readonly configs: ConfigsClient
  readonly plans: PlansClient
  readonly system: SystemClient
  readonly users: UsersClient
  readonly issuers: IssuersClient

  constructor(private readonly client: Client) {
    this.alerts = new AlertsClient(client)
    this.backupDrills = new BackupDrillsClient(client)
    this.backupRuns = new BackupRunsClient(client)
    this.backupContents = new BackupContentsClient(client)
    this.build = new BuildClient(client)
    this.containers = new ContainersClient(client)
    this.exec = new ExecClient(client)
    this.images = new ImagesClient(client)
    this.migration = new MigrationClient(client)
    this.networks = new NetworksClient(client)
    this.http = new HttpRoutesClient(client)
    this.volumes = new VolumesClient(client)
    this.plugins = new PluginsClient(client)
    this.swarm = new SwarmClient(client)
    this.swarmBackups = new SwarmBackupsClient(client)
    this.rebalance = new RebalanceClient(client)
    this.nodes = new NodesClient(client)
    this.services = new ServicesClient(client)
    this.restores = new StackRestoresClient(client)
    this.stacks = new StacksClient(client)
    this.takeovers = new TakeoversClient(client)
    this.tasks = new TasksClient(client)
    this.secrets = new SecretsClient(client)
    this.configs = new ConfigsClient(client)
    this.plans = new PlansClient(client)
    this.system = new SystemClient(client)
    this.users = new UsersClient(client)
    this.issuers = new IssuersClient(client)
  }

  /** The Engine API of a node, by its name or id, through this daemon, which has to be a manager. */
  onNode(node: string): EngineApi {
    return new EngineApi(this.client.onNode(node))
  }

  /** The Engine API of the daemon that the client is connected to, also after `onNode`. */
  direct(): EngineApi {
    return new EngineApi(this.client.splitNode().direct)
  }

  /** See `Client.checkRelease`. */
  checkRelease(): Promise<void> {
    return this.client.checkRelease()
  }
}
