import { setTimeout as sleep } from 'node:timers/promises'
import { Pool } from 'lightning-pool'

const factory = { create: () => sleep(10, {}), async destroy() {} }

for (const minIdle of [1, 0]) {
  const pool = new Pool(factory, { max: 1, minIdle })
  await pool.acquire()
  await sleep(200)
  console.log(`max 1, minIdle ${minIdle}: the size is ${pool.size}`)
  await pool.close(true)
}

for (const closesEarly of [true, false]) {
  const pool = new Pool(factory)
  const use = pool.acquire().then((resource) => pool.release(resource))
  const settled = Promise.allSettled([use]).then(() => 'settles')
  if (!closesEarly) await settled
  await pool.close()
  const result = await Promise.race([settled, sleep(1000, 'hangs')])
  console.log(`close ${closesEarly ? 'during' : 'after'} an acquire: it ${result}`)
}
