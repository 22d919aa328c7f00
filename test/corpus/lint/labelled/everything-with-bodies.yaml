# "We want to see everything."
# may: RequestReceived|two events|twice
# may: managed ?fields
# may: (noise|lease)
apiVersion: audit.k8s.io/v1
kind: Policy
rules:
  # want: ^error.*(secret|token|credential)
  # want: \b(reads?|lists?)\b
  - level: RequestResponse
