export interface Peer {
  id: number
  peers: Peer[]
}

/** Each refers to all others. */
export function createPeers(count: number): Peer {
  const all = Array.from({ length: count }, (_, id): Peer => ({ id, peers: [] }))
  for (const peer of all) peer.peers = all.filter((other) => other !== peer)
  return all[0]!
}

/** Has no cycle, but 2 ** `count` paths. */
export function createDiamonds(count: number, lastId = 0): { id: number } {
  let top = { id: lastId }
  for (let id = 1; id <= count; id++) top = Object.assign({ id }, { left: top, right: top })
  return top
}

export function createChain(length: number, end: unknown = null): unknown {
  let next = end
  for (let id = 0; id < length; id++) next = { id, next }
  return next
}

export const createBytes = (length: number): Buffer<ArrayBuffer> =>
  Buffer.from(Uint8Array.from({ length }, (_, index) => index * 7).buffer)

/** Returns the bytes as each kind of binary data. Their number must be a multiple of 8. */
export function listBinaries({ buffer }: Buffer<ArrayBuffer>): object[] {
  const views = [Uint8Array, Int16Array, Float32Array, BigInt64Array, DataView]
  return [Buffer.from(buffer), buffer, ...views.map((View) => Reflect.construct(View, [buffer]))]
}
