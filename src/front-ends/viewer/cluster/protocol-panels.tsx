import type { JSX } from 'preact'
import { useErrorBoundary } from 'preact/hooks'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { scrollable } from '../controls/scrollable.ts'
import { embeddedViews } from '../views/shared/embedded-views.ts'
import { isViewOf, type ProtocolView, type ViewedNode } from '../views/shared/protocol-view.ts'

interface FieldsProps {
  readonly nodes: readonly ViewedNode[]
  readonly format: (value: unknown) => string
}

/** The view of each protocol, and the fields of the servers that have no view. */
export function ProtocolPanels({
  nodes,
  views = embeddedViews,
  format = (value) => shortJson(value, 48),
}: {
  nodes: readonly (ViewedNode & { client: boolean })[]
  views?: readonly ProtocolView[]
  format?: FieldsProps['format']
}): JSX.Element {
  const hasView = (node: ViewedNode) => views.some((view) => isViewOf(view, node))
  const hasAnyView = nodes.some(hasView)
  const others = nodes.filter((node) => !hasAnyView || !(node.client || hasView(node)))
  return (
    <>
      {views.map((view) => {
        const matching = nodes.filter((node) => isViewOf(view, node))
        return (
          matching.length > 0 && (
            <ProtocolPanel key={view.title} view={view} nodes={matching} format={format} />
          )
        )
      })}
      <StateFields nodes={others} format={format} />
    </>
  )
}

function ProtocolPanel({ view, nodes, format }: FieldsProps & { view: ProtocolView }) {
  // A variant may put values of its own into the fields of its base.
  const [error] = useErrorBoundary()
  const { title, Panel } = view
  if (error !== undefined) return <StateFields nodes={nodes} format={format} />
  return (
    <section class="protocol" {...scrollable}>
      <h3>{title}</h3>
      <Panel nodes={nodes} />
    </section>
  )
}

function StateFields({ nodes, format }: FieldsProps) {
  const rows = nodes.flatMap(({ id, up, state }) => {
    const fields = Object.entries(state ?? {})
    return fields.length === 0 ? [] : [{ id, up, fields }]
  })
  if (rows.length === 0) return null
  return (
    <table class="grid state-fields" aria-label="States">
      <tbody>
        {rows.map(({ id, up, fields }) => (
          <tr key={id} class={up ? '' : 'down'}>
            <th scope="row">{id}</th>
            <td>
              {fields.map(([name, value]) => (
                <span key={name}>
                  <small>{name}</small> {format(value)}{' '}
                </span>
              ))}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}
