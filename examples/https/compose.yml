services:
  web:
    build: .
    image: hello:1
    # A name, and the port of the container that serves it.
    x-http: hello.localhost=80
    deploy:
      replicas: 2
