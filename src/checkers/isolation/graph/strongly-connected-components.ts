import type { DependencyGraph } from './dependency-graph.ts'

/**
 * Tarjan's algorithm ("Depth-first search and linear graph algorithms", 1972), restricted to the
 * edge kinds in the mask. It uses an explicit stack, because paths can be deeper than the call
 * stack.
 * @returns each vertex's component number, in reverse topological order.
 */
export function stronglyConnectedComponents(graph: DependencyGraph, kinds: number): Int32Array {
  const { vertices, start, target, kind } = graph
  const component = new Int32Array(vertices).fill(-1)
  const index = new Int32Array(vertices).fill(-1)
  const lowLink = new Int32Array(vertices)
  const nextEdge = new Int32Array(vertices)
  const stack = new Int32Array(vertices)
  const path = new Int32Array(vertices)
  let stackSize = 0
  let depth = 0
  let nextIndex = 0
  let components = 0

  for (let root = 0; root < vertices; root++) {
    if (index[root] !== -1) continue
    path[depth++] = root
    while (depth > 0) {
      const vertex = path[depth - 1]!
      if (index[vertex] === -1) {
        index[vertex] = lowLink[vertex] = nextIndex++
        nextEdge[vertex] = start[vertex]!
        stack[stackSize++] = vertex
      }
      const end = start[vertex + 1]!
      let edge = nextEdge[vertex]!
      let descended = false
      for (; edge < end; edge++) {
        if ((kind[edge]! & kinds) === 0) continue
        const to = target[edge]!
        if (index[to] === -1) {
          path[depth++] = to
          descended = true
          // This edge is revisited after the child is done, to pick up its low-link.
          break
        }
        if (component[to] === -1 && lowLink[to]! < lowLink[vertex]!) lowLink[vertex] = lowLink[to]!
      }
      nextEdge[vertex] = edge
      if (descended) continue
      depth--
      if (lowLink[vertex] !== index[vertex]) continue
      let member: number
      do {
        member = stack[--stackSize]!
        component[member] = components
      } while (member !== vertex)
      components++
    }
  }
  return component
}

/**
 * The components with more than one vertex, each in ascending order, ordered by their first
 * vertices.
 */
export function cyclicComponents(component: Int32Array): readonly (readonly number[])[] {
  const size = new Int32Array(component.length)
  for (const number of component) size[number]!++
  const members = new Map<number, number[]>()
  for (let vertex = 0; vertex < component.length; vertex++) {
    const number = component[vertex]!
    if (size[number]! < 2) continue
    const list = members.get(number)
    if (list === undefined) members.set(number, [vertex])
    else list.push(vertex)
  }
  return [...members.values()]
}
