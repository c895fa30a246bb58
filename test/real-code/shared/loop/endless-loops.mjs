// Loops that never let time advance. A comment names the line at which each must be reported.

async function attempt() {
  await null
  await null
  return false
}

async function* count() {
  for (let next = 0; ; next++) yield next
}

export async function awaitedValue() {
  for (;;) await null // awaitedValue
}

export async function retry() {
  while (!(await attempt())); // retry
}

export async function caughtRejection() {
  const cached = Promise.reject(new Error('down'))
  for (;;)
    try {
      await cached // caughtRejection
    } catch {}
}

export function thenRecursion() {
  return Promise.resolve().then(thenRecursion) // thenRecursion
}

export function microtasks() {
  queueMicrotask(microtasks) // microtasks
}

export function ticks() {
  process.nextTick(ticks) // ticks
}

export async function ticksAndPromises() {
  for (;;) await new Promise((resolve) => process.nextTick(resolve)) // ticksAndPromises
}

export async function generator() {
  for await (const _ of count()); // generator
}

if (process.env.LOOP) {
  process.on('uncaughtException', () => {})
  import('./endless-loops.mjs').then((loops) => loops[process.env.LOOP]())
}
