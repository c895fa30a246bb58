import type { NodeId } from '../../node/context.ts'

/** Names one update of one replica: `n1#3`. */
export type Dot = string

/** What is there, by the update that put it there, and all updates that are known: what is known and not there, is gone. */
export interface Dotted {
  readonly dots: Readonly<Record<Dot, string>>
  /** Of each replica, up to which of its updates all are known. */
  readonly upTo: Readonly<Record<NodeId, number>>
  /** Known beyond that, with gaps. */
  readonly beyond: readonly Dot[]
}

/** A state of these entries that knows these dots besides. */
export function dotted(dots: Readonly<Record<Dot, string>>, known: readonly Dot[] = []): Dotted {
  return compact({ dots, upTo: {}, beyond: known })
}

export function nextDot({ upTo, beyond }: Dotted, replica: NodeId): Dot {
  const far = beyond.map(partsOf).filter(([by]) => by === replica)
  return `${replica}#${Math.max(upTo[replica] ?? 0, ...far.map(([, number]) => number)) + 1}`
}

/** What is in one state, and the state that this is merged with. */
export interface Entry {
  readonly dot: string
  readonly value: string
  readonly own: Dotted
  readonly other: Dotted
  /** The other state knows of it, whether or not it still has it. */
  readonly isKnown: boolean
}

/** An entry stays that both have, or that the other has never known. */
export function mergeDotted(
  own: Dotted,
  other: Dotted,
  rules: { staysInMerge(entry: Entry): boolean },
): Dotted {
  const dots: Record<Dot, string> = {}
  for (const [one, another] of [
    [own, other],
    [other, own],
  ] as const)
    for (const [dot, value] of Object.entries(one.dots))
      if (rules.staysInMerge({ dot, value, own: one, other: another, isKnown: knows(another, dot) }))
        dots[dot] = value
  const upTo: Record<NodeId, number> = { ...own.upTo }
  for (const [replica, number] of Object.entries(other.upTo))
    upTo[replica] = Math.max(upTo[replica] ?? 0, number)
  return compact({ dots, upTo, beyond: [...new Set([...own.beyond, ...other.beyond])] })
}

/** The values that are there, each once. */
export function liveOf({ dots }: Dotted): readonly string[] {
  return [...new Set(Object.values(dots))].sort()
}

function knows({ upTo, beyond }: Dotted, dot: Dot): boolean {
  const [replica, number] = partsOf(dot)
  return number <= (upTo[replica] ?? 0) || beyond.includes(dot)
}

function compact({ dots, upTo, beyond }: Dotted): Dotted {
  const full: Record<NodeId, number> = { ...upTo }
  const left: Dot[] = []
  for (const dot of [...beyond].sort((a, b) => partsOf(a)[1] - partsOf(b)[1])) {
    const [replica, number] = partsOf(dot)
    const known = full[replica] ?? 0
    if (number === known + 1) full[replica] = number
    else if (number > known) left.push(dot)
  }
  return { dots, upTo: full, beyond: left }
}

function partsOf(dot: Dot): [replica: NodeId, number: number] {
  const end = dot.lastIndexOf('#')
  return [dot.slice(0, end), Number(dot.slice(end + 1))]
}
