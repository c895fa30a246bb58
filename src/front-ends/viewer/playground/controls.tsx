import type { JSX } from 'preact'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { copy } from '../clipboard.ts'
import { Button } from '../controls/button.tsx'
import { Notice, SchemeSwitch } from '../controls/top-bar.tsx'
import { handlesKeyItself } from '../key-bindings.ts'
import { OfferButtons } from './action-menu.tsx'
import type { Playground } from './playground.ts'

type Props = { readonly playground: Playground }

const speeds = [0.25, 0.5, 1, 2, 4, 16, 64]

/** The title, the choice of story and bug (or of seed and faults), and sharing. */
export function Header({ playground }: Props): JSX.Element {
  const { lecture, live } = playground.playable
  const setup = playground.setup.value
  const position = playground.story.value
  const story = position && { ...position, step: 0 }
  const stories = [...(lecture?.stories ?? []), ...(story?.story.plan ? [story.story] : [])]
  // A link may have a bug that is not on offer.
  const bugs = Object.keys(lecture?.bugs ?? {}).filter(
    (name) => !lecture?.failures || name in lecture.failures || name === setup.bug,
  )
  const gallery = document.querySelector<HTMLMetaElement>('[itemprop=gallery]')?.content
  return (
    <header class="top">
      <h1>
        {gallery && <a href={gallery}>Gallery</a>} {live.scenario.title}
      </h1>
      <div class="actions">
        {lecture ? (
          <>
            <select
              aria-label="Story"
              value={story?.story.title ?? ''}
              onChange={({ currentTarget: { value } }) => {
                const chosen = stories.find(({ title }) => title === value)
                playground.restart(setup, chosen ? { story: chosen, step: 0 } : null)
              }}
            >
              <option value="">Free play</option>
              {stories.map(({ title }) => (
                <option key={title} value={title}>
                  {title}
                </option>
              ))}
            </select>
            <select
              aria-label="Planted bug"
              hidden={bugs.length === 0}
              value={setup.bug ?? ''}
              onChange={({ currentTarget: { value } }) =>
                playground.restart(
                  { seed: setup.seed, ...(value && { bug: value }) },
                  story?.story.plan ? null : story,
                )
              }
            >
              <option value="">No bug</option>
              {bugs.map((name) => (
                <option key={name} value={name}>
                  Bug: {name}
                </option>
              ))}
            </select>
          </>
        ) : (
          <>
            <label>
              Seed{' '}
              <input
                size={5}
                value={setup.seed}
                onChange={({ currentTarget: { value } }) =>
                  playground.restart({ ...setup, seed: value }, null)
                }
              />
            </label>
            <label>
              <input
                type="checkbox"
                checked={setup.hasFaults === true}
                onChange={() => playground.restart({ ...setup, hasFaults: !setup.hasFaults }, null)}
              />{' '}
              The scenario's faults
            </label>
          </>
        )}
        <Button onClick={() => playground.restart(setup, story)}>Start over</Button>
        <Button onClick={() => playground.showTrace(null)}>Trace</Button>
        <Button onClick={() => copy(playground, playground.getLink(), 'Link copied.')}>
          Copy link
        </Button>
        <SchemeSwitch />
        <Notice viewer={playground} />
      </div>
    </header>
  )
}

/** The clients' requests, partitioning and healing. */
export function Requests({ playground }: Props): JSX.Element {
  const { playable, session, revision } = playground
  const heal = { label: 'Heal all links', action: { type: 'heal' } } as const
  return (
    <p class="play-bar play-requests" data-revision={revision.value}>
      <OfferButtons playground={playground} offers={playable.listOffers(session)} />
      <Button onClick={(event) => playground.openMenu({ type: 'partition' }, event)}>
        Partition…
      </Button>
      <OfferButtons playground={playground} offers={[heal]} />
    </p>
  )
}

export function Clock({ playground }: Props): JSX.Element {
  const now = playground.now.value
  return (
    <p class="play-bar play-clock">
      <Button title="Previous event (←)" onClick={() => playground.rewind()}>
        Back
      </Button>
      <Button class="primary" title="Space" onClick={() => playground.togglePlaying()}>
        {playground.isPlaying.value ? 'Pause' : 'Play'}
      </Button>
      <Button title="Next event (→)" onClick={() => playground.step()}>
        Step
      </Button>
      <input
        type="range"
        aria-label="Time"
        max={playground.session.horizon}
        value={now}
        onInput={({ currentTarget }) => playground.rewind(currentTarget.valueAsNumber)}
      />
      <time data-micros={now}>
        {formatTime(playground.latency < 1000 ? now : now - (now % 1000))}
      </time>
      <select
        aria-label="Speed"
        value={playground.speed.value}
        onChange={({ currentTarget }) => {
          playground.speed.value = Number(currentTarget.value)
        }}
      >
        {speeds.map((speed) => (
          <option key={speed} value={speed}>
            {speed}×
          </option>
        ))}
      </select>
    </p>
  )
}

export function handleKey(playground: Playground, event: KeyboardEvent): void {
  const { target, ctrlKey, metaKey, altKey, defaultPrevented } = event
  const key = event.key.length === 1 ? event.key.toLowerCase() : event.key
  if (ctrlKey || metaKey || altKey || defaultPrevented || playground.viewer.value) return
  if (handlesKeyItself(target, key)) return
  const findDrawn = (selector: string) =>
    document.querySelectorAll<SVGElement>(`.play-stage ${selector}`)
  if (key === ' ') playground.togglePlaying()
  else if (key === 'ArrowRight') playground.step()
  else if (key === 'ArrowLeft') playground.rewind()
  else if (key === 'n' || key === 'PageDown') playground.continueStory()
  else if (key === 'p' || key === 'PageUp') playground.rewindStory()
  else if (key === 'h') playground.perform({ type: 'heal' })
  else if (key === 'Escape') playground.menu.value = null
  else if (key === 'm') {
    playground.isPlaying.value = false
    const messages = [...findDrawn('.message[role]')]
    messages[(messages.indexOf(target as SVGElement) + 1) % messages.length]?.focus()
  } else if (/^[1-9]$/.test(key))
    findDrawn('.member')[Number(key) - 1]?.dispatchEvent(new MouseEvent('click'))
  else return
  event.preventDefault()
}
