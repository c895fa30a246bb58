import { expect, it } from 'vitest'
import { checkStories } from '../../../src/failures/recording/story.ts'

const withSteps = (steps) => ({ stories: [{ title: 'A tie', steps }] })

it.each([
  ['lecture.stories', {}],
  ['stories[0].steps', withSteps([])],
  ['steps[0].script', withSteps([{ text: 'Wait.' }])],
  ['script[1]', withSteps([{ text: 'Wait.', script: [5, '5 ms'] }])],
])('names %s if it is malformed', (path, lecture) => {
  expect(() => checkStories(lecture)).toThrow(path)
})
