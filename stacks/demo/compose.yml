# A service that answers with who served the request, behind one router rule.
version: "3.8"

services:
  whoami:
    image: ${WHOAMI_IMAGE}
    # the answer names the node
    hostname: "{{.Node.Hostname}}"
    networks: [proxy]
    # It goes on answering for 30 s after it was told to stop, by a signal that means nothing to it: until then Traefik,
    # which asks every 15 s, has learnt that it is to go, also on a manager that is short of time. So neither a drained node
    # nor a new version loses a request.
    stop_signal: SIGURG
    stop_grace_period: 30s
    deploy:
      replicas: ${DEMO_REPLICAS}
      placement:
        constraints: [node.role == worker]
        preferences: [{spread: node.labels.az}]
        max_replicas_per_node: 2
      labels:
        traefik.enable: "true"
        traefik.http.routers.whoami.entrypoints: web
        traefik.http.routers.whoami.rule: PathPrefix(`${DEMO_PATH}`)
        # A task that has ended, or whose node has died, stays in Traefik's list for a while. The health check finds it within 9 s.
        # Do not use a passive health check instead: it counts clients that hang up, so anyone can take all tasks out with it.
        traefik.http.services.whoami.loadbalancer.healthcheck.path: /health
        traefik.http.services.whoami.loadbalancer.healthcheck.interval: 5s
        traefik.http.services.whoami.loadbalancer.healthcheck.timeout: 4s
        # Until then, another task gets the request. An attempt takes up to 3 s, so the last one starts after these 9 s.
        traefik.http.routers.whoami.middlewares: whoami-retry
        traefik.http.middlewares.whoami-retry.retry.attempts: "5"
        traefik.http.middlewares.whoami-retry.retry.initialInterval: 100ms
        traefik.http.services.whoami.loadbalancer.server.port: "80"
      resources: {limits: {cpus: "0.5", memory: 64M}}
      # Swarm takes a task without a health check for good as soon as its process runs. The delay, as long as the time in which it looks
      # for failures, ends a rollout at the first task of a version that does not stay up.
      update_config: {parallelism: 1, order: start-first, failure_action: rollback, monitor: 15s, delay: 15s}
      rollback_config: {parallelism: 1, order: start-first}
      restart_policy: {condition: any, delay: 5s}

networks:
  proxy: {name: proxy, external: true}
