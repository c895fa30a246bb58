import {
  formatScenarioArgument,
  type ScenarioFile,
} from '../../../platform/runner/loader/scenario-files.ts'
import type { LoadedScenario } from '../../../platform/runner/loader/scenario-loader.ts'
import { formatSeedArgument } from '../../../search/runs/run-name.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import {
  checkParameters,
  pinParameters,
  requireEffectOnNodes,
} from '../../../simulator/simulation/scenario/parameters.ts'
import type { Parameters } from '../../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../simulator/simulation/scenario/swarm.ts'

/**
 * Applies the values of `--param name=value` to a scenario.
 * @throws UsageError for a malformed, repeated or unknown parameter, or a value of the wrong type.
 */
export function applyParamOptions(
  loaded: LoadedScenario,
  args: readonly string[] = [],
): LoadedScenario {
  if (args.length === 0) return loaded
  const { file, scenario } = loaded
  const values = new Map<string, Parameters[string]>()
  for (const arg of args) {
    const [, name, text] = /^([^=]+)=(.*)$/s.exec(arg) ?? []
    if (name === undefined || text === undefined)
      throw new UsageError(
        `Expected --param with a name and a value, such as servers=5, got '${arg}'.`,
      )
    if (values.has(name))
      throw new UsageError(`Expected each parameter to be set once, got --param ${name} twice.`)
    values.set(name, parseValue(text, scenario.variable?.parameters[name]))
  }
  const parameters = Object.fromEntries(values)
  // Saved failures are replayed on this variant, so reject values for which it cannot be built.
  checkParameters(scenario, parameters)
  try {
    requireEffectOnNodes(scenario, parameters)
    selectVariant(scenario, { parameters })
  } catch (error) {
    if (error instanceof UsageError)
      error.message = `With --param ${args.join(' --param ')}: ${error.message}`
    throw error
  }
  // `pinParameters` fixes the values, so that saved failures record them.
  return { file: { ...file, parameters }, scenario: pinParameters(scenario, parameters) }
}

/** Converts text to the type of the default value. Text that does not convert is returned as is. */
function parseValue(text: string, defaultValue: unknown): Parameters[string] {
  if (typeof defaultValue === 'boolean' && (text === 'true' || text === 'false'))
    return text === 'true'
  const isNumber = text.trim() !== '' && Number.isFinite(Number(text))
  return typeof defaultValue === 'number' && isNumber ? Number(text) : text
}

/** Returns the arguments with which `replay` and `explain` select a seed of this scenario. */
export function getSeedArgs(file: ScenarioFile, seed: string): string[] {
  const params = Object.entries(file.parameters ?? {}).flatMap(([key, value]) => [
    '--param',
    `${key}=${value}`,
  ])
  return [formatScenarioArgument(file), '--seed', formatSeedArgument(seed), ...params]
}
