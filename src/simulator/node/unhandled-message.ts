import { type Diagnostic, emitDiagnostic, withCase } from '../kernel/diagnostics.ts'
import { findNearest } from '../kernel/nearest.ts'
import type { NodeDefinition, NodeSpec } from './definition.ts'

/** For the model checker, which does not count messages. A node without any handler is exempt. */
export function reportIfUnhandled({ kind, on }: NodeDefinition, type: string): void {
  if (on.size > 0 && !on.has(type)) emitDiagnostic(describeUnhandledMessage(kind, type, on.keys()))
}

/** @param count The number of such messages, which a search does not have. */
export function describeUnhandledMessage(
  kind: string,
  type: string,
  handledTypes: Iterable<string>,
  count?: number,
): Diagnostic {
  const suggestion = findNearest(type, [...new Set(handledTypes)])
  const hint =
    suggestion === null
      ? `If that is intended, add an empty handler: ${formatPropertyKey(type)}() {}.`
      : `It has one for '${suggestion}': is that a typo?`
  const messages = count === 1 ? '1 message was' : `${count ?? 'such'} messages were`
  return {
    code: 'unhandled-message',
    subject: `${kind}/${type}`,
    message: `the node '${kind}' has no handler for '${type}': ${messages} ignored. ${hint}`,
  }
}

/**
 * A node may ignore a message on purpose, such as a broadcast for other nodes. This marks those that
 * it was meant to handle: one of its handlers never ran, and either that has a similar name, or no
 * node handles the type.
 * @param unusedHandlers Labels such as `server.on.acquire`.
 */
export function markMisspeltHandlers(
  diagnostics: readonly Diagnostic[],
  { nodes, versions }: Record<'nodes' | 'versions', Readonly<Record<string, NodeSpec>>>,
  unusedHandlers: readonly string[],
): Diagnostic[] {
  const definitions = [...Object.values(nodes), ...Object.values(versions)].map(
    ({ definition }) => definition,
  )
  return diagnostics.map((diagnostic) => {
    const { code, subject, message } = diagnostic
    const receiver = definitions.find(({ kind }) => subject.startsWith(`${kind}/`))
    if (code !== 'unhandled-message' || receiver === undefined) return diagnostic
    const { kind, on } = receiver
    const type = subject.slice(kind.length + 1)
    const unused = [...on.keys()].filter((name) => unusedHandlers.includes(`${kind}.on.${name}`))
    const isUnknown = !definitions.some((definition) => definition.on.has(type))
    const suspect = findNearest(type, unused) ?? (isUnknown ? unused[0] : undefined)
    if (suspect === undefined) return diagnostic
    const evidence = `Its handler for '${suspect}' never ran, and so was not tested.`
    return withCase(diagnostic, 'misspelt-handler', `${message} ${evidence}`)
  })
}

/** Formats a message type as an object key, quoting it if necessary. */
function formatPropertyKey(type: string): string {
  return /^[A-Za-z_$][\w$]*$/.test(type) ? type : JSON.stringify(type)
}
