// The name by which refusals and reports recognize grpc-js, and the advice for its users.

export const grpcPackage = '@grpc/grpc-js'

export const grpcTlsAdvice =
  'give the gRPC server ServerCredentials.createInsecure() in the test, because TLS is not simulated'
