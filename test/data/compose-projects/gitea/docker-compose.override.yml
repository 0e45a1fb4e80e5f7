version: "3"
services:
  gitea:
    networks: [default, edge]
networks:
  edge: {external: true}
