import type { JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { Button } from '../../viewer/controls/button.tsx'
import type { SiteChapter } from '../exercises/site-parts.ts'
import type { Classroom } from './classroom.ts'
import { ExerciseItems } from './contents-page.tsx'
import { Links, Markdown } from './markdown.tsx'
import { PageNavigation } from './page-navigation.tsx'

/** The text that opens a topic, followed by the topic's exercises. */
export function ChapterPage({
  classroom,
  chapter,
}: {
  classroom: Classroom
  chapter: SiteChapter
}): JSX.Element {
  const topic = classroom.contents.topics.find((each) => each.chapter?.name === chapter.name)!
  const next = classroom.pages[classroom.pages.indexOf(topic.chapter!) + 1]
  const main = useRef<HTMLElement>(null)
  const [headings, setHeadings] = useState<HTMLElement[]>([])
  useLayoutEffect(() => setHeadings([...main.current!.querySelectorAll('h2')]), [])
  return (
    <div class="chapter">
      <PageNavigation classroom={classroom} name={chapter.name} position={topic.title} />
      {/* The URL's fragment names the page, so these cannot be links. */}
      <nav class="sections" aria-label="Sections">
        {headings.map((heading, index) => (
          <Button
            key={index}
            onClick={() => {
              heading.focus()
              heading.scrollIntoView()
            }}
          >
            {heading.textContent}
          </Button>
        ))}
      </nav>
      <main ref={main}>
        <h1 tabIndex={-1}>{chapter.title}</h1>
        <Links.Provider value={chapter.links}>
          <Markdown text={chapter.text} />
        </Links.Provider>
        {topic.exercises.length > 0 && (
          <section>
            <h2 tabIndex={-1}>Exercises</h2>
            <ol class="pages">
              <ExerciseItems classroom={classroom} exercises={topic.exercises} />
            </ol>
          </section>
        )}
        {topic.exercises.length === 0 && next && (
          <p>
            <a class="primary" href={`#${next.name}`}>
              Next: {next.title}
            </a>
          </p>
        )}
      </main>
    </div>
  )
}
