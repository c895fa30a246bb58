// Formats the steps that stand for the work of a shipped protocol.

import { abbreviate } from '../../../simulator/trace/abbreviate.ts'
import { formatMessage } from '../../../simulator/trace/message-text.ts'
import type { Step } from './steps.ts'
import type { TextContext } from './text-context.ts'

/** In characters. The row of the machine has the whole command. */
const submittedLength = 60

type ValueStyle = Pick<TextContext, 'formatValue'>

/** Says what a replica did; `undefined` if the step's own message or timer says that. */
export function formatServiceHead(
  { event: { node, peer }, service }: Step,
  length: number,
  { formatValue }: ValueStyle,
): string | undefined {
  if (service === undefined) return undefined
  const place = service.group === '' ? '' : ` in ${service.group}`
  switch (service.type) {
    case 'host':
      return undefined
    case 'callback':
      return `${node} reacts to its part ${service.group}`
    case 'election':
      return `${node} becomes ${service.role}${place}`
    case 'command':
    case 'query': {
      const verb = service.type === 'command' ? 'applies' : 'reads'
      const input = formatValue(service.input, length, service.type)
      const text = `${input}${place}${peer === null ? '' : ` for ${peer}`}`
      return service.isDuplicate
        ? `${node} drops ${text} as a duplicate`
        : `${node} ${verb} ${text}`
    }
  }
}

/** Lists the result of a state machine, or the requests that a node gave to its parts. */
export function listServiceEffects(
  { service }: Step,
  { formatValue, messageLength }: TextContext,
): string[] {
  if (service === undefined || service.type === 'election') return []
  if ('passed' in service)
    return service.passed.map(
      ({ group, request }) =>
        `passes ${request ? formatMessage(request, messageLength, formatValue) : 'it'} to ${group}`,
    )
  const { result } = service
  return [result ? `returns ${formatValue(result.output, messageLength, 'output')}` : 'throws']
}

/** Says what a generator gave to its `logSession`, if anything. */
export function formatSubmission({ submitted }: Step): string {
  if (submitted === undefined) return ''
  const verb = submitted.type === 'command' ? 'submits' : 'queries'
  return `${verb} ${abbreviate(submitted.input, submittedLength)}`
}

/** Omits the name of a part from the paths of a command's changes, since its head has that. */
export function omitPartName(step: Step): Step {
  const { service, changes } = step
  if (service === undefined || !('depth' in service)) return step
  return { ...step, changes: changes.map((it) => ({ ...it, path: it.path.slice(service.depth) })) }
}
