import { isInheritedName } from '../../data/kind.ts'
import { listFaultWarnings, validateFault } from '../../faults/validate.ts'
import { diagnosticCodes } from '../../kernel/diagnostic-codes.ts'
import type { Diagnostic } from '../../kernel/diagnostics.ts'
import { didYouMean, findNearest } from '../../kernel/nearest.ts'
import { isReportBundle } from '../../kernel/report-bundle.ts'
import { formatTime } from '../../kernel/time.ts'
import { validateNetwork } from '../../network/network.ts'
import type { NodeSpec } from '../../node/definition.ts'
import { checkClock } from '../../node/instance/clock.ts'
import { checkHardware, resolveLocations } from '../../node/machine.ts'
import type { StorageLatencies } from '../../node/node-environment.ts'
import { checkNodeSpec } from '../../node/validate-definition.ts'
import * as is from '../../options/checks.ts'
import { formatValue, invalid, invalidValue, locate } from '../../options/messages.ts'
import { listPartPaths } from '../../properties/parts/part-path.ts'
import type { Property } from '../../properties/property.ts'
import { scriptPropertyName } from '../reactions/script.ts'
import type { MeasureOptions, Scenario, ScenarioParts } from './scenario.ts'
import { validatePlacement } from './validate-machines.ts'
import { validateVerifyBounds } from './verify-bounds.ts'

/** The argument of `scenario`. `ScenarioParts` documents its fields. */
type Definition = ScenarioParts<Readonly<Record<string, NodeSpec>>>

/** @throws UsageError unless the arguments are a record of default values and a function. */
export function validateParameters(parameters: unknown, define: unknown): void {
  const isPlain = (value: unknown) => ['number', 'string', 'boolean'].includes(typeof value)
  const values = is.isObject(parameters) ? Object.values(parameters) : []
  if (values.length === 0 || !values.every(isPlain))
    throw invalid(
      `Expected scenario(parameters, define) with default values, such as { servers: 4, policy: 'random' }, got ${formatValue(parameters)}.`,
    )
  is.callback()(define, 'the second argument of scenario(parameters, define)')
}

/**
 * Validates the argument of `scenario`.
 * @throws UsageError for an unknown key, an invalid value or inconsistent settings.
 */
export function validateParts(value: unknown): void {
  const title = is.isObject(value) ? value.title : undefined
  const where = typeof title === 'string' && title !== '' ? `the scenario '${title}'` : 'scenario()'
  const parts = checkFields(value, where)
  const ids = validateNodes(parts.nodes)
  const formatPath = (key: string) => locate(where, key)
  validateNetwork(parts.network ?? {}, ids)
  is.record(is.optional(checkClock), is.node(ids))(parts.clocks, formatPath('clocks'))
  validatePlacement(parts, ids, formatPath)
  const { until, healAt = 0, measures: { warmUp = 0 } = {} } = parts
  if (healAt > until)
    throw invalid(
      `Expected ${formatPath('healAt')} to be before its end (until is ${formatTime(until)}), got ${formatTime(healAt)}.`,
    )
  if (warmUp > 0 && warmUp >= until)
    throw invalidValue(
      formatPath('measures.warmUp'),
      `before the end (until is ${formatTime(until)})`,
      warmUp,
    )
  validateFaults(parts, ids, formatPath)
  validateProperties(parts, ids)
  if (parts.verify) validateVerifyBounds(parts.verify, ids, formatPath('verify'))
}

const time = is.time({ min: 0 })
const object = is.satisfying('an object', is.isObject)
const properties = is.list(
  is.satisfying<Property>(
    'a property, made by always(…), eventually(…), …',
    (property) => typeof property.monitor === 'function',
  ),
)

const fields = {
  title: is.satisfying(
    "a descriptive title, such as 'A leader dies'",
    (title) => typeof title === 'string' && title !== '',
  ),
  nodes: is.record(checkNodeSpec),
  machines: object,
  hardware: checkHardware,
  network: object,
  storage: is.options<StorageLatencies>({
    persist: time,
    read: time,
    write: time,
    fsync: time,
  }),
  clocks: object,
  // The processing time per event.
  handling: time,
  measures: is.options<MeasureOptions>({
    every: is.time(),
    warmUp: time,
    operations: is.boolean(),
  }),
  faults: is.list(checkFaultSource),
  versions: is.record(checkNodeSpec),
  healAt: time,
  until: time,
  // `is.limit` also accepts `Infinity`.
  events: is.limit(is.integer()),
  continuations: is.limit(is.integer({ min: 1 })),
  abstract: is.callback(),
  holds: properties,
  violates: properties,
  reaches: properties,
  verify: object,
  swarm: object,
  guidedSwarm: object,
  endCondition: is.callback(),
  prefixChecks: is.list(is.name()),
  seeds: is.integer(),
  unboundedOutages: is.boolean(),
  diagnostics: checkDiagnosticLevels,
}

/** Checks the keys and the values that do not depend on the scenario's nodes. */
const checkFields = is.options<Definition>(
  fields,
  ['title', 'nodes', 'until'],
  // Names that other tools use, each with the option to suggest instead.
  {
    invariants: 'holds',
    properties: 'holds',
    safety: 'holds',
    liveness: 'holds',
    name: 'title',
    duration: 'until',
    nemesis: 'faults',
  },
)

/**
 * Checks a copy, `{ ...scenario, hold: […] }`, which may carry data of the user's own, as a row in
 * a table of tests does. Returns a warning for each unknown key that resembles a known one, or has
 * properties or faults. The result is not cached, because a test may change a copy, or push to the
 * lists of any scenario, between runs.
 * @param lists The lists of properties that the caller reads.
 * @throws UsageError for a misspelt list of properties or faults that the scenario lacks, a fault
 *   without a time, or an item that is no fault or property, such as a nested list.
 */
export function checkScenarioCopy(
  scenario: Scenario,
  lists: readonly ('holds' | 'violates' | 'reaches')[] = ['holds', 'violates', 'reaches'],
): Diagnostic[] {
  if (isReportBundle) return []
  is.ensure(
    'faults' in scenario,
    'Expected a scenario, got a plain record. Wrap it in scenario(…).',
  )
  for (const source of scenario.faults)
    if (Object(source) !== source || Array.isArray(source) || 'type' in source)
      checkFaultSource(source, "each item of a scenario's faults")
  for (const list of lists)
    if (!scenario[list]?.every((property) => property?.monitor))
      properties(scenario[list], `a scenario's ${list}`)
  is.optional(checkDiagnosticLevels)(scenario.diagnostics, "a scenario's diagnostics")
  const internalFields = ['variable', 'drawOperations', 'fixParameters', 'describeOperation']
  const unknownKeys = Object.keys(scenario).filter(
    (key) => !(key in fields) && !internalFields.includes(key),
  )
  return unknownKeys.flatMap((key) => {
    const value = Reflect.get(scenario, key)
    const hint =
      key === 'parameters'
        ? ' Use withParameters(scenario, values).'
        : didYouMean(key, Object.keys(fields))
    const hasChecks = Array.isArray(value)
      ? value.some((it) => it?.monitor ?? it?.generate ?? it?.trigger ?? it?.fault)
      : value?.monitor
    const intended = scenario[findNearest(key, Object.keys(fields)) as keyof Scenario]
    const message = `A copy of a scenario has the unknown key '${key}', which is ignored.${hint}`
    if (
      hasChecks &&
      Array.isArray(intended) &&
      ![value].flat().every((it) => intended.includes(it))
    )
      throw invalid(message)
    return hint || hasChecks ? createIgnoredInput(key, message) : []
  })
}

/** Adds to `checkScenarioCopy` the warnings of faults, and what `scenario()` would refuse first. */
export function listCopyWarnings(scenario: Scenario, isOfOneProperty = false): Diagnostic[] {
  const warnings = checkScenarioCopy(scenario)
  for (const source of scenario.faults)
    if ('fault' in source)
      for (const message of listFaultWarnings(source.fault, scenario.nodes))
        warnings.push(createIgnoredInput(`fault ${source.fault.type}`, message))
  const { faults, holds, violates, variable, swarm, guidedSwarm, verify } = scenario
  if (
    (swarm ?? guidedSwarm ?? verify?.parameters) &&
    variable &&
    scenario.nodes !== variable.original.nodes
  )
    warnings.push(
      createIgnoredInput(
        'parameters',
        "parameters do not apply to the nodes of a copy; change the nodes in the scenario's function",
      ),
    )
  if (
    !isOfOneProperty &&
    faults.some((source) => 'script' in source) &&
    ![...holds, ...violates].some(({ name }) => name === scriptPropertyName)
  )
    warnings.push(
      createIgnoredInput(
        'script',
        `the script's result is ignored; keep '${scriptPropertyName}', as in holds: [...scripted.holds, other]`,
      ),
    )
  const given = Object.entries(scenario).filter(([key, value]) => key in fields && value !== null)
  try {
    validateParts(Object.fromEntries(given))
  } catch (error) {
    warnings.push(createIgnoredInput('scenario', (error as Error).message))
  }
  return warnings
}

function createIgnoredInput(subject: string, message: string): Diagnostic {
  return { code: 'ignored-input', subject, message }
}

export function checkDiagnosticLevels(value: unknown, where: string): unknown {
  const checkLevel = is.oneOf(['off', 'warn', 'error'])
  if (!is.isObject(value)) return checkLevel(value, where)
  for (const key of Object.keys(value))
    is.oneOf(Object.keys(diagnosticCodes))(key.split(':')[0], `each code in ${where}`)
  return is.record(is.optional(checkLevel))(value, where)
}

function checkFaultSource(value: unknown, where: string): unknown {
  if (!is.isObject(value) || 'type' in value)
    throw invalidValue(
      where,
      'at(time, fault), { when, fault } or a generator such as chaos()',
      value,
    )
  if ('generate' in value) return is.callback()(value.generate, locate(where, 'generate'))
  // `faultTrigger` and `scriptedScenario` have validated what they return.
  if ('trigger' in value || 'script' in value) return value
  const fault = is.anything
  return 'at' in value
    ? is.options({ at: time, fault }, ['at', 'fault'])(value, where)
    : is.options({ when: is.callback(), fault, delay: time }, ['when', 'fault'])(value, where)
}

function validateFaults(
  parts: Definition,
  ids: readonly string[],
  formatPath: (key: string) => string,
): void {
  const { healAt } = parts
  const versions = Object.keys(parts.versions ?? {})
  const locations = () =>
    resolveLocations(ids, parts.machines ?? {}, parts.network?.topology ?? null)
  for (const [index, source] of (parts.faults ?? []).entries()) {
    if (!('fault' in source)) continue
    const where = formatPath(`faults[${index}]`)
    validateFault(source.fault, ids, versions, where, locations)
    if ('at' in source && healAt !== undefined && source.at >= healAt)
      throw invalid(
        `Expected ${where} to start before healAt (${formatTime(healAt)}), got ${formatTime(source.at)}.`,
      )
  }
}

function validateNodes(nodes: Definition['nodes']): string[] {
  const ids = Object.keys(nodes)
  if (ids.length === 0)
    throw invalid('Expected a scenario to have nodes, such as nodes: cluster(3, raft()), got none.')
  for (const id of ids) {
    if (/^\d+$/.test(id))
      throw invalid(
        `Expected names of nodes that are not plain numbers (JavaScript would reorder them), got '${id}'; write 'n${id}'.`,
      )
    if (isInheritedName(id))
      throw invalid(
        `Expected names of nodes that no object inherits (records are keyed by them), got '${id}'; write '${id}1'.`,
      )
    if (/[>~\s|{}]/.test(id))
      throw invalid(
        `Expected names of nodes without spaces and without any of > ~ | { }, got '${id}'.`,
      )
  }
  // `later(…)` marks a node that joins during the run.
  if (ids.every((id) => nodes[id]!.isLater))
    throw invalid(
      `Expected some node of a scenario to be present at the start, got later(…) for all of them (${ids.join(', ')}).`,
    )
  return ids
}

function validateProperties(parts: Definition, ids: readonly string[]): void {
  const kinds = new Set(
    ids.flatMap((id) => {
      const { kind, definition } = parts.nodes[id]!
      return [kind, ...listPartPaths(definition).map((path) => path.definition.kind)]
    }),
  )
  const typesByName = new Map<string, Property['type']>()
  // The properties that must hold, are expected to fail, and must be reached by some run.
  for (const list of ['holds', 'violates', 'reaches'] as const)
    for (const property of parts[list] ?? []) {
      // Systems that share a protocol share names. `holds` is the first list, and combines those.
      const earlierType = typesByName.get(property.name)
      const isCombined =
        list === 'holds' && earlierType === property.type && earlierType !== 'distribution'
      if (earlierType !== undefined && !isCombined)
        throw invalid(
          `Expected each property once in the scenario '${parts.title}', got '${property.name}' twice. Rename one: only properties of the same type under holds can share a name.`,
        )
      typesByName.set(property.name, property.type)
      if ((property.type === 'sometimes') !== (list === 'reaches'))
        throw invalid(
          list === 'reaches'
            ? `Expected reaches of the scenario '${parts.title}' to list sometimes(…), got the ${property.type} property '${property.name}'.`
            : `Expected sometimes('${property.name}') under reaches of the scenario '${parts.title}', not under ${list}.`,
        )
      // A derived kind checks for itself that the scenario has its nodes.
      const exempt = property.derivedKinds?.map(({ kind }) => kind) ?? property.optionalKinds
      for (const kind of property.kinds)
        if (!kinds.has(kind) && !exempt?.includes(kind))
          throw invalid(
            `Expected the scenario '${parts.title}' to have nodes of the kind '${kind}', which its property '${property.name}' reads; it has ${[...kinds].join(', ')}.`,
          )
    }
}
