import type { ComponentChildren, JSX } from 'preact'
import type { SitePage } from '../exercises/site-parts.ts'
import type { Classroom } from './classroom.ts'

interface NavigationProps {
  readonly classroom: Classroom
  /** The name of the current page. */
  readonly name: string
  readonly position: ComponentChildren
}

/** The bar above a chapter or an exercise. */
export function PageNavigation({ classroom, name, position }: NavigationProps): JSX.Element {
  const { contents, pages } = classroom
  const index = pages.findIndex((page) => page.name === name)
  return (
    <nav class="page-navigation" aria-label="Course">
      <a href="#contents">{contents.title}</a>
      <span class="place">{position}</span>
      <NeighbourLink page={pages[index - 1]} label="Previous" symbol="←" />
      <NeighbourLink page={pages[index + 1]} label="Next" symbol="→" />
    </nav>
  )
}

interface NeighbourProps {
  readonly page: SitePage | undefined
  readonly label: string
  readonly symbol: string
}

function NeighbourLink({ page, label, symbol }: NeighbourProps) {
  if (page === undefined)
    return (
      <span class="neighbour" aria-hidden="true">
        {symbol}
      </span>
    )
  return (
    <a
      class="neighbour"
      href={`#${page.name}`}
      title={page.title}
      aria-label={`${label}: ${page.title}`}
    >
      {symbol}
    </a>
  )
}
