import { numberedIds } from '../../../protocols/problems/node-lists.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import type { NodeSpec } from '../../../simulator/node/definition.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type BackendOptions, backend } from './backend.ts'
import { balancer } from './balancer.ts'
import type { BalancerOptions } from './options.ts'

/** A service of a mesh. */
export interface MeshService extends Omit<BackendOptions, 'calls' | 'service'> {
  /**
   * Number of backends.
   * @defaultValue 2
   */
  readonly instances?: number
  /** The services that it calls for each request, in sequence. */
  readonly calls?: readonly string[]
  /** Overrides `sidecars` for the balancers in front of this service. */
  readonly sidecar?: Omit<BalancerOptions, 'servers'>
}

/** Options of `mesh`. */
export interface MeshOptions {
  readonly services: Readonly<Record<string, MeshService>>
  /** Options for all its balancers. */
  readonly sidecars?: Omit<BalancerOptions, 'servers'>
  /** The other nodes of the scenario, such as traffic to `ingress`. */
  readonly nodes?: Readonly<Record<NodeId, NodeSpec>>
}

const parseOptions = is.settings({
  services: is.record(is.record(is.anything)),
  sidecars: is.record(is.anything),
  nodes: is.record(is.anything),
})

/** Spread it into a scenario: `scenario({ title, ...mesh({ … }), until })`. */
export interface Mesh {
  readonly nodes: Record<NodeId, NodeSpec>
  readonly machines: Record<string, { readonly nodes: readonly NodeId[] }>
}

/**
 * Services that call each other through sidecars. The instance `web1` shares the machine
 * `web1-host` with one balancer per service that it calls, such as `web1-to-db`. The balancer
 * `ingress` fronts the first service.
 * @throws UsageError for unknown services, clashing names and cyclic calls.
 */
export function mesh(options: MeshOptions): Mesh {
  parseOptions(options, 'mesh')
  const { services = {}, sidecars, nodes: others } = options
  const serviceNames = is.names()(Object.keys(services), 'the services of a mesh')
  validateCalls(services)
  const listInstances = (service: string) =>
    numberedIds(
      service,
      is.nodeCount({ default: 2 })(services[service]!.instances, `mesh.${service}.instances`),
    )
  const balancers = new Map(
    serviceNames.map((service) => [
      service,
      balancer({ ...sidecars, ...services[service]!.sidecar, servers: listInstances(service) }),
    ]),
  )
  const { nodes, machines }: Mesh = {
    nodes: { ...others, ingress: balancers.get(serviceNames[0]!)! },
    machines: {},
  }
  for (const service of serviceNames) {
    const { instances: _instances, sidecar: _sidecar, calls = [], ...server } = services[service]!
    for (const instance of listInstances(service)) {
      if (Object.hasOwn(nodes, instance))
        throw new UsageError(
          `Expected the instances of a mesh to have different names, got '${instance}' twice; end the names of services in a letter.`,
        )
      const sidecarIds = calls.map((called) => `${instance}-to-${called}`)
      nodes[instance] = backend({ ...server, service, calls: sidecarIds })
      for (const [index, called] of calls.entries())
        nodes[sidecarIds[index]!] = balancers.get(called)!
      machines[`${instance}-host`] = { nodes: [instance, ...sidecarIds] }
    }
  }
  return { nodes, machines }
}

function validateCalls(services: Readonly<Record<string, MeshService>>): void {
  const parseService = is.oneOf(Object.keys(services))
  const done = new Set<string>()
  const visit = (service: string, callers: readonly string[]) => {
    if (done.has(service)) return
    const path = [...callers, service]
    if (callers.includes(service))
      throw new UsageError(
        `Expected the calls of a mesh to come to an end, got ${path.join(' → ')}.`,
      )
    const where = `mesh.${service}.calls`
    for (const called of is.names([])(services[service]!.calls, where))
      visit(parseService(called, `each of ${where}`), path)
    done.add(service)
  }
  for (const service of Object.keys(services)) visit(service, [])
}
