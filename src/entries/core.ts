/**
 * `lightcone/core`: the exports of `lightcone` that most scenarios use and that are cheap to load,
 * for scripts whose start-up time matters. The command line uses it automatically for a file that
 * imports no other name.
 */

export { chaos } from '../simulator/faults/generators/chaos.ts'
export { churn } from '../simulator/faults/generators/churn.ts'
export { clockSkews } from '../simulator/faults/generators/clock-skews.ts'
export { clogs } from '../simulator/faults/generators/clogs.ts'
export { crashes } from '../simulator/faults/generators/crashes.ts'
// Bursts in which network links lose, duplicate, delay, reorder or corrupt messages.
export { degradations } from '../simulator/faults/generators/degradations.ts'
export { diskFaults } from '../simulator/faults/generators/disk-faults.ts'
// Man-in-the-middle attacks that replay, alter or forge messages.
export { intrusions } from '../simulator/faults/generators/intrusions.ts'
export { partitions } from '../simulator/faults/generators/partitions.ts'
export { pauses } from '../simulator/faults/generators/pauses.ts'
// Nodes that stay up but respond slowly.
export { slowdowns } from '../simulator/faults/generators/slowdowns.ts'
// Combines fault generators under one limit on how many nodes are down at a time.
export { together } from '../simulator/faults/generators/together.ts'
export { upgrades } from '../simulator/faults/generators/upgrades.ts'
export { gigabits, kilobytes, megabits, megabytes } from '../simulator/kernel/bytes.ts'
export { UsageError } from '../simulator/kernel/errors.ts'
export { oneIn, percent } from '../simulator/kernel/probability.ts'
export { Random } from '../simulator/kernel/random.ts'
export { formatTime, minutes, ms, parseTime, seconds, us } from '../simulator/kernel/time.ts'
export { bimodal, constant, exponential, logNormal, uniform } from '../simulator/network/latency.ts'
export { lan, threeZones, worldWide } from '../simulator/network/topology.ts'
export { bursts, daily, evenly, poisson } from '../simulator/node/arrivals.ts'
export { cluster, later } from '../simulator/node/define-node.ts'
export { racks } from '../simulator/node/machine.ts'
// Nest a protocol inside a node: one instance (`part`), or many that come and go (`parts`).
export { part, parts } from '../simulator/node/parts/part.ts'
// `later` declares a node that is absent at the start and can be added during the run.
export { defineNode, defineProgram } from '../simulator/node/user-nodes.ts'
export { always } from '../simulator/properties/always.ts'
export { alwaysStep } from '../simulator/properties/always-step.ts'
export { alwaysWithMemory } from '../simulator/properties/always-with-memory.ts'
// Makes a predicate on the cluster from one that is checked on each node.
export { each } from '../simulator/properties/each.ts'
export { eventually } from '../simulator/properties/eventually.ts'
export { sometimes } from '../simulator/properties/sometimes.ts'
export { scenario } from '../simulator/simulation/scenario/define-scenario.ts'
export { withParameters } from '../simulator/simulation/scenario/parameters.ts'
export { simulate } from '../simulator/simulation/simulate.ts'
