import 'lightcone/vitest'
import { expect, it } from 'vitest'
import lock from './lock.ts'

it('the lock is never lent twice', () => {
  expect(lock).toUphold({ seeds: 200, save: true })
})

it('the server really crashes', () => {
  expect(lock).toHaveExercised('crash')
})
