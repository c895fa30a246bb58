/**
 * A catalogue of ordinary mistakes, each a change to one small protocol: a primary appends values
 * to a log and replicates it. A mistake is a function, so that it can have module variables.
 */

import { isDeepStrictEqual } from 'node:util'

const copy = (log) => log.map((entry) => ({ ...entry }))
const values = (log) => log.map(({ value }) => value)
const snapshot = (state) => ({ type: 'log', log: copy(state.log) })

/** The correct protocol. `write` runs at the primary for the values 1, 2, …. */
export const correct = {
  initial: (_options) => ({ log: [] }),
  boot(_state, _ctx) {},
  write(state, ctx, value) {
    const operation = ctx.invoke({ f: 'append', key: 'k', value })
    this.append(state, value)
    ctx.complete(operation)
    this.replicate(state, ctx, value)
    this.read(state, ctx, value)
  },
  append: (state, value) => {
    state.log.push({ value })
  },
  replicate: (state, ctx, _value) => ctx.broadcast(snapshot(state)),
  read: (state, ctx, _value) =>
    ctx.complete(ctx.invoke({ f: 'read', key: 'k' }), values(state.log)),
  receive(state, { log }, _ctx) {
    if (log.length > state.log.length) state.log = copy(log)
  },
  /** What must be equal at all nodes in the end. */
  contents: ({ log }) => values(log),
  /** A list that may only grow. */
  view: ({ log }) => values(log),
  grows: (before, after) => isDeepStrictEqual(before, after.slice(0, before.length)),
}

const never = () => {}
const once = (send) => (state, ctx, value) => value === 1 && send(state, ctx)

/** Keeps the values in a container of another type, in `state.box`. */
const boxed = (create, add, list) => ({
  initial: () => ({ log: [], box: create() }),
  append: (state, value) => add(state.box, value),
  read: never,
  contents: ({ box }) => list(box),
  replicate: once((state, ctx) => ctx.broadcast({ type: 'log', box: state.box })),
  receive: (state, { box }) => {
    state.box = box
  },
})

/** Sends the log itself, once, to backups that keep it. */
const sharedLog = {
  replicate: once((state, ctx) => ctx.broadcast({ type: 'log', log: state.log })),
  receive: (state, { log }) => {
    state.log = log
  },
}

const withoutReplication = (overrides) => ({ replicate: never, ...overrides })

/** Removes or changes an entry for a moment, at the second write. */
const glitch = (change, undo, view) => ({
  view,
  write(state, ctx, value) {
    if (value === 2) return change(state.log)
    if (value === 3) undo(state.log)
    for (let next = state.log.length + 1; next <= value; next++) state.log.push({ value: next })
    ctx.broadcast(snapshot(state))
  },
})

export const mistakes = {
  'a sent array is kept': () => sharedLog,
  'a sent map is kept': () =>
    boxed(
      () => new Map(),
      (box, value) => box.set(value, value),
      (box) => [...box.values()],
    ),
  'a sent set is kept': () =>
    boxed(
      () => new Set(),
      (box, value) => box.add(value),
      (box) => [...box],
    ),
  'a sent record is kept': () =>
    boxed(
      () => ({}),
      (box, value) => (box[`k${value}`] = value),
      Object.values,
    ),
  'a sent typed array is kept': () =>
    boxed(
      () => new Uint8Array(9),
      (box, value) => (box[value - 1] = value),
      (box) => [...box].filter(Boolean),
    ),
  'a sent date is kept': () =>
    boxed(
      () => new Date(0),
      (box, value) => box.setTime(value),
      (box) => Array.from({ length: +box }, (_, index) => index + 1),
    ),
  'a message has a shallow copy': () => ({
    ...boxed(
      () => ({ list: [] }),
      (box, value) => box.list.push(value),
      (box) => box.list,
    ),
    replicate: once((state, ctx) => ctx.broadcast({ type: 'log', box: { ...state.box } })),
  }),
  'the receiver makes a shallow copy': () => ({
    ...boxed(
      () => [[]],
      (box, value) => box[0].push(value),
      (box) => box[0],
    ),
    receive: (state, { box }) => {
      state.box = [...box]
    },
  }),
  'the whole state is sent': () => ({
    replicate: once((state, ctx) => ctx.broadcast({ type: 'log', state })),
    receive: (state, message) => {
      Object.assign(state, message.state)
    },
  }),
  'a message is filled after it is sent': () => ({
    replicate(state, ctx) {
      const message = { type: 'log', log: [] }
      ctx.broadcast(message)
      message.log.push(...copy(state.log))
    },
  }),
  'one message object is reused in a loop': () => ({
    replicate(state, ctx) {
      const message = { type: 'log', log: [] }
      for (const peer of ctx.peers) {
        ctx.send(peer, message)
        message.log = copy(state.log)
      }
    },
  }),
  'the log is sent before the append': () => ({
    write(state, ctx, value) {
      ctx.broadcast({ type: 'log', log: state.log })
      state.log.push({ value })
    },
  }),
  'a receiver drains a broadcast': () => ({
    receive(state, { log }) {
      if (log.length > state.log.length) state.log = log.splice(0)
    },
    // Shared, the second receiver sees an empty log: a false alarm, which must be explained.
    isFalseAlarm: true,
  }),
  'initial spreads a constant': () => {
    const empty = { log: [] }
    return withoutReplication({ initial: () => ({ ...empty }) })
  },
  'initial returns a constant': () => {
    const empty = { log: [] }
    return withoutReplication({ initial: () => empty })
  },
  'initial uses a shallowly frozen constant': () => {
    const empty = Object.freeze({ log: [] })
    return withoutReplication({ initial: () => ({ ...empty }) })
  },
  'initial keeps an option': () => withoutReplication({ initial: ({ log }) => ({ log }) }),
  'initial spreads the options': () =>
    withoutReplication({ initial: (options) => ({ ...options }) }),
  'boot keeps an option': () =>
    withoutReplication({
      boot: (state, ctx) => {
        state.log = ctx.options.log
      },
    }),
  'boot keeps an array of a closure': () => {
    const log = []
    return withoutReplication({
      boot: (state) => {
        state.log = log
      },
    })
  },
  'a step view is the log itself': () =>
    glitch(
      (log) => log.pop(),
      never,
      ({ log }) => log,
    ),
  'a step view is a shallow copy': () =>
    glitch(
      (log) => (log[0].value = 0),
      (log) => (log[0].value = 1),
      ({ log }) => [...log],
    ),
  'a step view is a flat record of the state': () => ({
    ...glitch(
      (log) => (log[0].value = 0),
      (log) => (log[0].value = 1),
      ({ log }) => log[0] ?? {},
    ),
    grows: (before, after) => before.value === undefined || before.value === after.value,
  }),
  'a read returns a list that is filled later': () => ({
    read(state, ctx) {
      const list = []
      ctx.complete(ctx.invoke({ f: 'read', key: 'k' }), list)
      list.push(...values(state.log))
    },
  }),
  'an input is corrected after the invocation': () => ({
    write(state, ctx, value) {
      const input = { f: 'append', key: 'k', value: 0 }
      ctx.complete(ctx.invoke(input))
      input.value = value
      this.append(state, value)
      this.replicate(state, ctx)
      this.read(state, ctx)
    },
  }),
  'a read returns undefined': () => ({
    read: (state, ctx) => ctx.complete(ctx.invoke({ f: 'read', key: 'k' }), state.missing),
  }),
  'a field of the message is misspelt': () => ({
    receive: (state, { entries }) => {
      state.log = entries ?? []
    },
  }),
  'a comparison with undefined is always false': () => ({
    receive(state, { log }) {
      if (log.length > state.length) state.log = copy(log)
    },
  }),
  'a value becomes NaN': () => ({
    append: (state, value) => {
      state.log.push({ value: value + state.offset })
    },
  }),
  'a number is looked up under a string key': () => ({
    receive(state, { log }) {
      const keys = new Set(Object.keys(log))
      if (keys.has(state.log.length)) state.log = copy(log)
    },
  }),
  'the log is sorted in place': () => ({
    read: (state) => {
      state.log.sort((a, b) => b.value - a.value)
    },
  }),
  'a received log is sorted in place': () => ({
    replicate: (state, ctx) => ctx.broadcast({ type: 'log', log: state.log }),
    receive: (state, { log }) => {
      state.log = copy(log.sort((a, b) => b.value - a.value))
    },
  }),
  'an async function is not awaited': () => ({
    read(state) {
      ;(async () => {
        await null
        state.log.length = 0
      })()
    },
    isInvisibleToOracle: true,
  }),
  'work is deferred with then': () => ({
    read: (state) => {
      Promise.resolve().then(() => state.log.pop())
    },
    isInvisibleToOracle: true,
  }),
  'a generator is called without yield*': () => ({
    replicate(state, ctx) {
      function* send() {
        ctx.broadcast(snapshot(state))
        yield* []
      }
      send()
    },
  }),
}

/** Mistakes that a single run does not detect, by the words with which the manual lists them. */
export const undetectedMistakes = {
  'comparing a received object by identity': () => {
    const tag = {}
    return {
      replicate: (state, ctx) => ctx.broadcast({ ...snapshot(state), tag }),
      receive: (state, message) => message.tag === tag && correct.receive(state, message),
    }
  },
  'a module variable that each run resets': () => {
    let latest = []
    return {
      replicate(state, ctx) {
        latest = copy(state.log)
        ctx.broadcast({ type: 'log' })
      },
      receive: (state) => {
        state.log = copy(latest)
      },
    }
  },
}

/** Correct programs that share objects. */
export const harmlessSharing = {
  nothing: () => ({}),
  'entries are shared and never changed': () => ({
    replicate: (state, ctx) => ctx.broadcast({ type: 'log', log: [...state.log] }),
    receive(state, { log }) {
      if (log.length > state.log.length) state.log = log
    },
  }),
  'constants and options are kept and never changed': () => {
    const limits = { sizes: [1, 2] }
    return { initial: (options) => ({ log: [], limits, options }) }
  },
  'the only holder of a message mutates it': () => ({
    replicate(state, ctx) {
      for (const peer of ctx.peers) ctx.send(peer, snapshot(state))
    },
    receive(state, { log }) {
      if (log.length > state.log.length) state.log = log.splice(0)
    },
    needsSingleDelivery: true,
  }),
  'a client empties its result': () => ({
    read(state, ctx) {
      const list = values(state.log)
      ctx.complete(ctx.invoke({ f: 'read', key: 'k' }), list)
      list.length = 0
    },
  }),
}
