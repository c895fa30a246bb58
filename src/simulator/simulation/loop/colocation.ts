import type { NodeInstance } from '../../node/instance/node-instance.ts'
import type { Machine } from '../../node/machine.ts'

/** Tracks which nodes share a machine. */
export class Colocation {
  private readonly instances: readonly NodeInstance[]
  /** `null` if each node has its own machine. */
  private readonly machines: readonly Machine[] | null

  constructor(instances: readonly NodeInstance[], machines: readonly Machine[] | null) {
    this.instances = instances
    this.machines = machines
    // Nodes on one machine share a clock.
    if (machines !== null)
      for (const instance of instances)
        if (instance.clock !== null)
          for (const other of this.getColocated(instance)) other.clock = instance.clock
  }

  /** Returns all nodes on this node's machine, including itself. */
  getColocated(instance: NodeInstance): readonly NodeInstance[] {
    if (this.machines === null) return [instance]
    return this.machines[instance.index]!.nodes.map((index) => this.instances[index]!)
  }
}
