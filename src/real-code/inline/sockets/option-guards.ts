// Applies the table of refused options to the functions that inline nodes get in place of Node's.

import { mapValues } from '../../../simulator/data/collections.ts'
import { createOptionCheck } from '../../shared/refused-options.ts'
import type { VirtualFunction } from '../node/wrappers.ts'

/** @param prefix precedes a function's name, as in `net.Socket#` */
export function guardOptions(
  prefix: string,
  functions: Record<string, VirtualFunction>,
): Record<string, VirtualFunction> {
  return mapValues(functions, (virtual, name): VirtualFunction => {
    const findRefused = createOptionCheck(prefix + name)
    if (findRefused === undefined) return virtual
    return (node, args: unknown[], callOriginal, self) => {
      // `net.connect` passes its arguments as one array. Node's constructors store `blockList`.
      const feature =
        findRefused(args.flat()) ?? findRefused([{ blockList: Object(self).blockList }])
      if (feature !== undefined) throw node.refuse(`used ${feature}`, 'Leave it out in the test.')
      return virtual(node, args as never, callOriginal, self)
    }
  })
}
