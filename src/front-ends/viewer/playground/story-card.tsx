import type { JSX } from 'preact'
import { Button } from '../controls/button.tsx'
import { Caption } from './caption.tsx'
import type { Playground } from './playground.ts'

type Props = { readonly playground: Playground }

/** The rule that the planted bug breaks. */
export function BugCard({ playground }: Props): JSX.Element | null {
  const { lecture } = playground.playable
  const { bug } = playground.setup.value
  if (!lecture || !bug) return null
  const canShow = bug in (lecture.failures ?? {}) && !playground.story.value?.story.plan
  return (
    <p class="play-card bug">
      Planted bug: {lecture.bugs?.[bug]?.brokenRule.replaceAll('`', '')}{' '}
      {canShow && (
        <Button class="primary" onClick={() => playground.showBug(bug)}>
          Show me
        </Button>
      )}
    </p>
  )
}

/** The current step of a story, or else the introduction. */
export function StoryCard({ playground }: Props): JSX.Element | null {
  const { lecture } = playground.playable
  if (!lecture) return null
  const position = playground.story.value
  const setup = playground.setup.value
  if (position === null)
    return (
      <details class="play-card about" open={!setup.bug}>
        <summary>About {lecture.name}</summary>
        {lecture.introduction}
        <nav aria-label="Stories">
          {lecture.stories.map((story) => (
            <Button key={story.title} onClick={() => playground.restart(setup, { story, step: 0 })}>
              ▸ {story.title}
            </Button>
          ))}
        </nav>
      </details>
    )
  const { steps, bug, plan } = position.story
  const { text } = steps[position.step]!
  const isStepDone = playground.isStepDone.value
  const isOver = isStepDone && position.step + 1 === steps.length
  const counter = (
    <b>
      {position.step + 1}/{steps.length}
    </b>
  )
  return (
    <div class={`play-card ${plan ? 'narrated' : ''}`}>
      {!plan && (
        <p aria-live="polite">
          {counter} {text}
        </p>
      )}
      {plan && counter}
      <Button class="primary" title="N" onClick={() => playground.continueStory()}>
        {isOver ? 'Play on freely' : isStepDone ? 'Next' : 'Skip ahead'}
      </Button>{' '}
      <Button onClick={() => playground.restart(setup, position)}>Repeat</Button>{' '}
      {position.step > 0 && (
        <Button title="P" onClick={() => playground.rewindStory()}>
          Previous
        </Button>
      )}{' '}
      {isOver && bug && setup.bug !== bug && (
        <Button onClick={() => playground.restart({ ...setup, bug }, { ...position, step: 0 })}>
          Again, with the bug
        </Button>
      )}
      {/* Captions differ in length, so they follow the buttons, which should not move. */}
      {plan && (
        <div aria-live="polite">
          {text.split('\n').map((line, index) => (
            <Caption key={`${position.step} ${index}`} line={line} />
          ))}
        </div>
      )}
    </div>
  )
}
