import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Button } from '../controls/button.tsx'
import type { LiveStage } from './live-stage.ts'
import { findSides } from './stage-layout.ts'

/** Assigns each node to one of two sides. Without a partition, the left has the smaller half of the servers and of the clients. */
export function PartitionForm({ playground }: { playground: LiveStage }): JSX.Element {
  const nodes = playground.nodes.value
  const takeHalf = (areClients: boolean) => {
    const group = nodes.filter(({ client }) => client === areClients)
    return group.slice(0, group.length >> 1)
  }
  const [current] = findSides(nodes, playground.session.run.listCutLinks())
  const [left, setLeft] = useState((current ?? [false, true].flatMap(takeHalf)).map(({ id }) => id))
  const ids = nodes.map(({ id }) => id)
  const sides = [true, false].map((isLeft) => ids.filter((id) => left.includes(id) === isLeft))
  const move = (id: string) =>
    setLeft(left.includes(id) ? left.filter((other) => other !== id) : [...left, id])
  return (
    <>
      <p>No message will pass between the sides. Click a node to move it across.</p>
      <div class="play-partition">
        {sides.map((side, index) => (
          <fieldset key={index} aria-label={`Side ${index + 1}`}>
            {side.map((id) => (
              <Button key={id} onClick={() => move(id)}>
                {id}
              </Button>
            ))}
          </fieldset>
        ))}
      </div>
      <Button
        class="primary"
        disabled={sides.some(({ length }) => length === 0)}
        onClick={() => playground.perform({ type: 'split', sides })}
      >
        Split
      </Button>
    </>
  )
}
