import { expose } from 'lightcone/probe'
import { MongoClient, MongoServerError, ObjectId } from 'mongodb'

const client = await new MongoClient('mongodb://db').connect()
const seats = client.db().collection('seats')
const seat = { name: '1A' }
try {
  await seats.insertOne(seat)
  for await (const { _id } of seats.find({ _id: new ObjectId(`${seat._id}`) }))
    if (_id instanceof ObjectId && _id.equals(seat._id)) expose({ outcome: 'booked' })
} catch (error) {
  expose({ outcome: error instanceof MongoServerError ? 'taken' : `${error}` })
}
