import { mapValues } from '../../../simulator/data/collections.ts'
import type { NodeDefinition, NodeSpec } from '../../../simulator/node/definition.ts'
import type { Scenario, Variable } from '../../../simulator/simulation/scenario/scenario.ts'
import { MUTANT_SWITCH_NAME } from './instrumentation.ts'

type AnyFunction = (...args: never[]) => unknown

/**
 * Enables one mutant and records which mutants are covered. Mutants apply only while a handler of
 * the system under test runs, so properties and clients that share code with it see the original.
 */
export class MutantSwitch {
  /** Indexed by mutant ID: 1 if a node has executed the mutant's site. */
  readonly reached: Uint8Array
  /** The enabled mutant's ID; 0 for none. */
  activeMutant = 0
  private isInHandler = false
  private readonly mutatesClients: boolean

  /** @param mutatesClients Whether clients count as part of the system under test. */
  constructor(mutantCount: number, mutatesClients: boolean) {
    this.mutatesClients = mutatesClients
    this.reached = new Uint8Array(mutantCount + 1)
    const globals = globalThis as { [MUTANT_SWITCH_NAME]?: (mutant: number) => boolean }
    globals[MUTANT_SWITCH_NAME] = (mutant) => {
      if (!this.isInHandler) return false
      this.reached[mutant] = 1
      return mutant === this.activeMutant
    }
  }

  /** Returns the scenario with its nodes wrapped so that mutants apply in their handlers. */
  wrapScenario(scenario: Scenario): Scenario {
    const wrapNode = (spec: NodeSpec) =>
      spec.definition.client && !this.mutatesClients
        ? spec
        : { ...spec, definition: this.wrapDefinition(spec.definition) }
    const wrapNodes = (nodes: Scenario['nodes']) => mapValues(nodes, wrapNode)
    const { nodes, versions, variable } = scenario
    const wrapped = { nodes: wrapNodes(nodes), versions: wrapNodes(versions) }
    // A parameterized scenario (`variable`) builds variants on demand, so wrap those too.
    if (variable === null) return { ...scenario, ...wrapped }
    const build: Variable['build'] = (parameters) => this.wrapScenario(variable.build(parameters))
    const original = { ...variable.original, ...wrapped }
    return { ...scenario, ...wrapped, variable: { ...variable, build, original } }
  }

  private wrapDefinition(definition: NodeDefinition): NodeDefinition {
    const wrapHandlers = <Handler extends AnyFunction>(handlers: ReadonlyMap<string, Handler>) =>
      new Map([...handlers].map(([name, handler]) => [name, this.wrapHandler(handler)]))
    const { initial, persistent, boot, on, timeout, disk, corrupted, run } = definition
    return {
      ...definition,
      initial: this.wrapHandler(initial),
      persistent: this.wrapHandler(persistent),
      boot: boot && this.wrapHandler(boot),
      on: wrapHandlers(on),
      timeout: wrapHandlers(timeout),
      disk: wrapHandlers(disk),
      corrupted: corrupted && this.wrapHandler(corrupted),
      run: run && ((state, ctx) => this.wrapGenerator(run(state, ctx))),
    }
  }

  private wrapHandler<Handler extends AnyFunction>(handler: Handler): Handler {
    const wrapper = (...args: never[]) => {
      this.isInHandler = true
      try {
        return handler(...args)
      } finally {
        this.isInHandler = false
      }
    }
    return wrapper as Handler
  }

  private wrapGenerator<Yielded>(
    generator: Generator<Yielded, void, unknown>,
  ): Generator<Yielded, void, unknown> {
    generator.next = this.wrapHandler(generator.next.bind(generator))
    return generator
  }
}
