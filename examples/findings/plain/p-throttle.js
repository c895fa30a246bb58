import pThrottle from 'p-throttle'

for (const weight of [undefined, () => 1]) {
  const throttled = pThrottle({ limit: 1, interval: 100, strict: true, weight })(Date.now)
  const calls = [throttled(), throttled(), throttled()]
  // Blocks the event loop for 180 ms.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 180)
  const [, second, third] = await Promise.all(calls)
  console.log(
    `one call in 100 ms, ${weight ? 'with' : 'without'} weight: ${third - second} ms apart`,
  )
}
