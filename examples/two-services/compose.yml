services:
  counter:
    build: counter
    image: counter:1
    networks: [shop]
  front:
    build: front
    image: front:1
    networks: [shop]
    ports: ["8090:80"]
    deploy:
      replicas: 2
      update_config: {order: start-first, failure_action: rollback}
networks:
  shop: {driver: overlay}
