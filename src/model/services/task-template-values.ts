import { invalid } from '#base/errors.js'
import { RecentMap } from '#base/recent-map.js'
import type { TemplateFunction } from '#base/template/functions.js'
import { TemplateError } from '#base/template/parse.js'
import { compileTemplate, type Template } from '#base/template/template.js'
import { oneOffServiceId } from '../jobs/one-off.js'
import type { TaskTemplateValues } from './task-template.js'
import { taskName, type Task } from '../task.js'

/** The values of a node in templates. */
export interface TemplateNode {
  id: string
  hostname: string
  platform: { os: string; architecture: string }
}

export function taskTemplateValues(
  task: Pick<Task, 'id' | 'serviceId' | 'serviceAnnotations' | 'annotations' | 'slot' | 'nodeId'>,
  node: TemplateNode,
): TaskTemplateValues {
  return {
    Service: {
      ID: oneOffServiceId(task.serviceAnnotations) ?? task.serviceId,
      Name: task.serviceAnnotations.name,
      Labels: new Map(Object.entries(task.serviceAnnotations.labels)),
    },
    Task: { ID: task.id, Name: taskName(task), Slot: task.slot > 0 ? String(task.slot) : task.nodeId },
    Node: {
      ID: node.id,
      Hostname: node.hostname,
      Platform: { OS: node.platform.os, Architecture: node.platform.architecture },
    },
  }
}

/** Fills in a template of a service, config or secret. Throws `invalid` if it does not fit the task. */
export function fillIn(
  text: string,
  values: TaskTemplateValues,
  functions?: Readonly<Record<string, TemplateFunction>>,
): string {
  if (!text.includes('{{')) return text
  try {
    return (functions ? compileTemplate(text, { strictFields: true, functions }) : compileOnce(text))(values)
  } catch (thrown) {
    if (!(thrown instanceof TemplateError)) throw thrown
    throw invalid(`invalid template ${JSON.stringify(shorten(text))}: ${thrown.message}`, thrown)
  }
}

/** The names of volumes are filled in several times for each service in each round of the problems. */
const compiled = new RecentMap<string, Template>(1_000)
const compiledCharsMax = 500

function compileOnce(text: string): Template {
  const template = compiled.get(text) ?? compileTemplate(text, { strictFields: true })
  if (text.length <= compiledCharsMax) compiled.set(text, template)
  return template
}

const shownChars = 200
const shorten = (text: string): string => (text.length > shownChars ? `${text.slice(0, shownChars)}…` : text)
