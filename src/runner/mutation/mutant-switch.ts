import type { NodeDefinition, NodeSpec } from '../../node/definition.ts'
import type { Scenario, Variable } from '../../simulation/scenario.ts'
import { switchName } from './instrumentation.ts'

type Work = (...given: never[]) => unknown

/**
 * Switches mutants on, and sees which of them are asked for. Only while a node of the system under test is at work: properties
 * and clients may use the same code, and see it as it is written.
 */
export class Switch {
  /** By the numbers of mutants: 1 of those whose code nodes have run. */
  readonly reached: Uint8Array
  /** The number of the mutant that is on; 0 for none. */
  on = 0
  private isAtWork = false

  constructor(mutants: number) {
    this.reached = new Uint8Array(mutants + 1)
    const world = globalThis as { [switchName]?: (mutant: number) => boolean }
    world[switchName] = (mutant) => {
      if (!this.isAtWork) return false
      this.reached[mutant] = 1
      return mutant === this.on
    }
  }

  /** The scenario with nodes that mutants can be seen in. */
  watching(scenario: Scenario): Scenario {
    const ofNode = (spec: NodeSpec) =>
      spec.definition.client ? spec : { ...spec, definition: this.defined(spec.definition) }
    const ofNodes = (nodes: Scenario['nodes']) =>
      Object.fromEntries(Object.entries(nodes).map(([id, spec]) => [id, ofNode(spec)]))
    const { nodes, versions, variable } = scenario
    const watched = { nodes: ofNodes(nodes), versions: ofNodes(versions) }
    if (variable === null) return { ...scenario, ...watched }
    const build: Variable['build'] = (parameters) => this.watching(variable.build(parameters))
    const original = { ...variable.original, ...watched }
    return { ...scenario, ...watched, variable: { ...variable, build, original } }
  }

  private defined(definition: NodeDefinition): NodeDefinition {
    const table = <Handler extends Work>(handlers: ReadonlyMap<string, Handler>) =>
      new Map([...handlers].map(([name, handler]) => [name, this.atWork(handler)]))
    const { initial, persistent, boot, on, timeout, disk, corrupted, run } = definition
    return {
      ...definition,
      initial: this.atWork(initial),
      persistent: this.atWork(persistent),
      boot: boot && this.atWork(boot),
      on: table(on),
      timeout: table(timeout),
      disk: table(disk),
      corrupted: corrupted && this.atWork(corrupted),
      run: run && ((state, ctx) => this.program(run(state, ctx))),
    }
  }

  private atWork<Handler extends Work>(handler: Handler): Handler {
    const working = (...given: never[]) => {
      this.isAtWork = true
      try {
        return handler(...given)
      } finally {
        this.isAtWork = false
      }
    }
    return working as Handler
  }

  private program<Yielded>(program: Generator<Yielded, void, unknown>): Generator<Yielded, void, unknown> {
    program.next = this.atWork(program.next.bind(program))
    return program
  }
}
