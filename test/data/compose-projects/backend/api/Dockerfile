FROM golang AS builder
WORKDIR /code

FROM scratch
COPY --from=builder /code /code
