import { ms, uniform } from 'lightcone'
import { fillIn } from 'lightcone/course'
import { createSlowLinks, fiveNames, threeNames } from '../../timed-messages.ts'
import {
  type Chat,
  checkDeliveries,
  createChat,
  drawPosts,
  everybodyDelivers,
  say,
} from '../chat.ts'
import type * as solution from './solution.ts'

const causalOrder = checkDeliveries('causal order', (transcript, member, text) => {
  const author = transcript.posts.find((post) => post.text === text)?.author
  if (author === undefined || author === member) return true
  const authorScreen = transcript.listDelivered(author)
  if (!authorScreen.includes(text)) return `${member} delivers "${text}" before its author does`
  const missing = authorScreen
    .slice(0, authorScreen.indexOf(text))
    .find((cause) => transcript.countDelivered(member, cause) === 0)
  return (
    missing === undefined ||
    `${member} delivers "${text}" before "${missing}", which ${author} had seen when writing it`
  )
})

const inChat =
  (chat: Chat) =>
  ({ member }: typeof solution) =>
    createChat({ member: member() }, chat, [causalOrder, everybodyDelivers(chat.names)])

const conversation = [say(0, 'ann', 'Lunch?'), say(10, 'bob', 'Yes')]
/** cat has 9 posts of ann when a reply needs 10, which is less if counts are compared as text. */
const longConversation = [
  ...Array.from({ length: 9 }, (_, index) => say(index, 'ann', `post ${index + 1}`)),
  say(100, 'ann', 'Lunch?'),
  say(110, 'bob', 'Yes'),
]
const links = createSlowLinks('ann>cat')
const latency = uniform(ms(1), ms(40))

export default fillIn<typeof solution>({
  tests: [
    {
      name: 'a reply overtakes the question',
      scenario: inChat({ posts: () => conversation, links }),
    },
    {
      name: 'cat writes while the question is in flight',
      scenario: inChat({ posts: () => [...conversation, say(12, 'cat', 'Hello')], links }),
    },
    {
      name: 'two replies wait for the question',
      scenario: inChat({ posts: () => [...conversation, say(20, 'bob', 'At noon')], links }),
    },
    {
      name: 'the posts of one author overtake each other',
      scenario: inChat({ posts: drawPosts(['ann'], 5, 1), latency }),
      seeds: 10,
    },
    {
      name: 'three members talk',
      scenario: inChat({ posts: drawPosts(threeNames, 10, 8), latency }),
      seeds: 10,
    },
    {
      name: 'a reply overtakes the tenth post',
      scenario: inChat({ posts: () => longConversation, links }),
    },
  ],
  world: inChat({ names: fiveNames, posts: drawPosts(fiveNames, 25, 4), latency }),
  seeds: 10,
})
