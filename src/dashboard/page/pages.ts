import { accessLogPage } from './logs/access-log.js'
import { logsPage } from './logs/logs.js'
import { nodePage } from './nodes/node.js'
import { nodesPage } from './nodes/nodes.js'
import { overviewPage } from './overview/overview.js'
import type { Page } from './page.js'
import { configsPage, secretsPage } from './resources/files.js'
import { imagesPage } from './resources/images.js'
import { networksPage } from './resources/networks.js'
import { routesPage } from './routes/routes.js'
import { servicePage } from './services/service.js'
import { servicesPage } from './services/services.js'
import { stackPage } from './stacks/stack.js'
import { containerPage } from './task/container.js'
import { taskPage } from './task/task.js'
import { timelinePage } from './timeline/timeline.js'
import { usagePage } from './usage/usage.js'
import { volumesPage } from './volumes/volumes.js'

/** All pages, in the order of the navigation. */
export const pages: readonly Page[] = [
  overviewPage,
  servicesPage,
  servicePage,
  stackPage,
  nodesPage,
  nodePage,
  routesPage,
  volumesPage,
  networksPage,
  imagesPage,
  secretsPage,
  configsPage,
  usagePage,
  timelinePage,
  logsPage,
  accessLogPage,
  taskPage,
  containerPage,
]
