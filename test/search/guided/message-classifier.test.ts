import { expect, it } from 'vitest'
import { MessageClassifier } from '../../../src/search/guided/message-classifier.ts'

it('tells packets apart by their keywords, but not by their numbers and ids', () => {
  const classifier = new MessageClassifier()
  const classes = [
    '{"type":"ask","term":1,"from":"n1"}',
    '{"type":"ask","term":27,"from":"n2"}',
    '{"type":"yes","term":1,"from":"n1"}',
    '\x01\x07',
    '\x01\x09',
    '\x02\x07',
  ].map((bytes) => classifier.classify({ type: 'UDP', bytes }))
  expect(classes).toEqual([0, 0, 1, 2, 2, 3])
})

it('stops adding classes for packets whose words are data', () => {
  const classifier = new MessageClassifier()
  const classes = Array.from({ length: 150 }, (_, index) =>
    classifier.classify({ type: 'DATA', bytes: 'x'.repeat(index + 2) }),
  )
  expect(new Set(classes).size).toBe(65)
})
