import type { Context, NodeSpec } from '../../../src/engine.ts'
import type { AnyRecord } from '../../../src/simulator/node/effects.ts'

/** Makes a node misreport: its message handlers output what `rewrite` returns instead. */
export function rewriteOutputs(
  spec: NodeSpec,
  rewrite: (value: AnyRecord, ctx: Context) => AnyRecord[],
): NodeSpec {
  const on = new Map(spec.definition.on)
  for (const [type, handler] of on)
    on.set(type, (state, message, ctx) => {
      const output = (value: AnyRecord) => {
        for (const rewritten of rewrite(value, ctx)) ctx.output(rewritten)
      }
      handler(state, message, Object.create(ctx, { output: { value: output } }))
    })
  return { ...spec, definition: { ...spec.definition, on } }
}
