const {
  ConditionalCheckFailedException,
  DynamoDBClient,
  PutItemCommand,
} = require('@aws-sdk/client-dynamodb')
const { expose } = require('lightcone/probe')

const input = {
  TableName: 'seats',
  Item: { id: { S: '1A' } },
  ConditionExpression: 'attribute_not_exists(id)',
}
new DynamoDBClient({ region: 'eu-west-1' }).send(new PutItemCommand(input)).then(
  () => expose({ outcome: 'booked' }),
  (error) =>
    expose({ outcome: error instanceof ConditionalCheckFailedException ? 'taken' : `${error}` }),
)
