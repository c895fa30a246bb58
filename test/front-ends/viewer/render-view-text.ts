import { bundleView, evaluateView } from '../../../config/view-scripts.ts'
import type {
  ProtocolView,
  ViewedNode,
} from '../../../src/front-ends/viewer/views/shared/protocol-view.ts'
import type { Micros } from '../../../src/simulator/kernel/time.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { Simulation } from '../../../src/simulator/simulation/simulation.ts'

/** Renders a protocol view of a run as text: one line per row, with cells separated by bars. */
export async function renderViewAsText(
  view: string,
  scenario: Scenario,
  at: Micros,
  seed = 1,
): Promise<string> {
  const { kinds, getStatus, Panel } = evaluateView(
    await bundleView(`${view}-view.tsx`),
    (name) => textModules[name as keyof typeof textModules],
  ) as ProtocolView & {
    readonly Panel: (props: { readonly nodes: readonly ViewedNode[] }) => string
  }
  const simulation = new Simulation(scenario, { plan: planOf(scenario, seed) })
  simulation.runUntil(at)
  const nodes = simulation.hosts.flatMap((host) => {
    const { id, up, paused, state, localNow: now, environment } = host
    const { kind } = scenario.nodes[id]!
    return kinds.includes(kind)
      ? [{ id, kind, up, paused, state, now, steadyNow: environment.steadyNow(host) }]
      : []
  })
  const roles = nodes.map(({ id, state }) => `${id}: ${getStatus(state, id)?.role}\n`)
  return roles.join('') + text(Panel({ nodes }))
}

interface Props {
  readonly children?: unknown
}

/** A minimal JSX runtime that produces text. */
const jsx = (type: string | ((props: Props) => unknown), props: Props): unknown => {
  if (typeof type === 'function') return type(props)
  const end = /^t[dh]$/.test(type) ? '|' : /^(?:tr|p|figcaption)$/.test(type) ? '\n' : ''
  return `${text(props.children)}${end}`
}

const textModules = {
  'preact/jsx-runtime': { jsx, jsxs: jsx, Fragment: ({ children }: Props) => children },
  'preact/hooks': {
    useState: (value: unknown) => [value],
    useRef: () => ({}),
    useEffect: () => undefined,
  },
}

function text(children: unknown): string {
  if (Array.isArray(children)) return children.map(text).join('')
  return typeof children === 'string' || typeof children === 'number' ? String(children) : ''
}
