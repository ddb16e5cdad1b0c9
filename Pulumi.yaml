# Generated from settings/schema.ts by `npm run describe`.
name: swarm
description: A highly available Docker Swarm on OpenStack
runtime:
  name: nodejs
  options:
    typescript: false
main: program.cjs
plugins:
  providers:
    - name: openstack
      path: toolchain/openstack
config:
  clusterName:
    description: Name of the cluster. The names of its servers, ports, networks and groups start with it. Required.
    default: ""
  zones:
    description: Nova availability zones. The program spreads the managers over them in this order. Required.
    default: ""
  managers:
    description: "Number of managers: 1, 3, 5 or 7. A swarm with 3 managers survives the loss of one, and a swarm with 5 the loss of two. If there is only one manager, its loss ends the swarm. Default: 3."
    default: ""
  managerFlavor:
    description: Nova flavor of the managers. Required.
    default: ""
  managerFloatingIps:
    description: "Give each manager a floating IP for updates, swarmctl and administrators. With false, run updates and swarmctl on a machine that can reach the cluster's network, e.g. a bastion. Default: true."
    default: ""
  managerAntiAffinity:
    description: 'Run the managers of a zone on different hosts: "soft" if possible, "hard" always. With "hard", the update fails if there are too few hosts. Default: "soft".'
    default: ""
  workerGroups:
    description: Worker groups by name. Required. Its fields are in docs/configuration.md.
    default: ""
  workerFlavor:
    description: Nova flavor of the workers. A group can set another one. Required.
    default: ""
  image:
    description: "Glance image of every server: Debian or Ubuntu with cloud-init. If it lacks Docker or keepalived, the first boot installs them. Required."
    default: ""
  rootDisk:
    description: Boot servers from volumes of Cinder, e.g. if the flavors have small disks or none. An edit applies to new servers. Without this key, servers use the disk of their flavor. Its fields are in docs/configuration.md.
    default: ""
  dockerDisk:
    description: Give each server a volume of Cinder for Docker's images, containers and local volumes, so that they cannot fill the root disk (docs/storage.md). An edit applies to new servers. Without this key, Docker uses the root disk. Its fields are in docs/configuration.md.
    default: ""
  networkName:
    description: Existing Neutron network for the servers. It needs a subnet with the range networkCidr and a router to externalNetwork. Without this key, the program creates a network, a subnet and a router.
    default: ""
  networkCidr:
    description: "IPv4 range of the cluster's network, /16 to /27. Default: \"10.20.0.0/24\"."
    default: ""
  ipv6:
    description: Also give the nodes and the ingress IPv6 addresses (docs/ipv6.md). Without this key, the cluster has only IPv4 addresses. Its fields are in docs/configuration.md.
    default: ""
  externalNetwork:
    description: Neutron network that floating IPs come from. Required.
    default: ""
  adminCidrs:
    description: Networks that can connect to the managers by SSH. Each IPv4 network must be /8 or smaller, and all together must not be larger than two /8 networks. IPv6 networks must be /32 or smaller. An empty list closes SSH (docs/deploy.md). Required.
    default: ""
  ingressCidrs:
    description: 'Networks that can connect to the ingress address. With ipv6, the default also contains ::/0. Default: ["0.0.0.0/0"].'
    default: ""
  ingressMode:
    description: 'What clients connect to: "vip" is an address that one of the managers has, and that moves to another manager by VRRP. "octavia" is an Octavia load balancer. With "none", you provide an address yourself. Default: "vip".'
    default: ""
  ingressReadTimeoutSeconds:
    description: "Maximum time for a client to send a request, including the body of an upload. 0 means no limit. Traefik's own default, 60 seconds, aborts large uploads. Default: 600."
    default: ""
  publish:
    description: Ports of the ingress address for services that do not use HTTP, by name (docs/services.md). Without this key, only ports 80 and 443 are open. Its fields are in docs/configuration.md.
    default: ""
  traefik:
    description: Limits, access log, middlewares and flags of Traefik. Its fields are in docs/configuration.md.
    default: ""
  dashboard:
    description: "Serve Traefik's dashboard by HTTPS on port 8080 of the managers, for adminCidrs. Needs dashboardUsers. Default: false."
    default: ""
  dashboardUsers:
    description: Users of the dashboard with hashed passwords, as `htpasswd -nB NAME` prints them. A secret.
    default: ""
  keyPair:
    description: Nova key pair with which people can log in to the servers. The program has its own key.
    default: ""
  admins:
    description: "People who can log in to every node with their own account. They are administrators: they can use Docker and sudo. `pulumi up` adds and removes the accounts on running nodes. Its fields are in docs/configuration.md."
    default: ""
  dnsServers:
    description: "DNS servers of the cluster's network. If empty, the network uses those of the cloud. Default: []."
    default: ""
  images:
    description: Container images of the platform's services. Each has a default. Its fields are in docs/configuration.md.
    default: ""
  registryMirrors:
    description: "URLs of registry mirrors that Docker tries before Docker Hub. Default: []."
    default: ""
  registryPrefix:
    description: Registry for all images whose name contains no registry, for sites that cannot reach Docker Hub.
    default: ""
  registryCertificates:
    description: "CA certificates (PEM) for each registry. Default: {}."
    default: ""
  insecureRegistries:
    description: "Registries that Docker uses without TLS. Default: []."
    default: ""
  registries:
    description: "Logins to registries. The name of each is the registry's address: host, host:port, or docker.io for Docker Hub. Every service gets the login for its image, so that all nodes can pull it. Its fields are in docs/configuration.md."
    default: ""
  registryCache:
    description: Run a registry in the cluster that caches the images of Docker Hub (docs/services.md). {} uses the defaults. Without this key, every node downloads the images from Docker Hub. Its fields are in docs/configuration.md.
    default: ""
  overlayPools:
    description: 'Address ranges of the overlay networks. You cannot change them after the swarm was created. Default: ["10.200.0.0/16"].'
    default: ""
  bridgePool:
    description: "Address range of Docker's bridge networks on each node, /19 or larger. Nodes cannot reach other hosts in this range. An edit applies to new nodes. Default: \"172.29.0.0/16\"."
    default: ""
  overlayPrefix:
    description: "Prefix length of the overlay networks. A /24 has addresses for about 250 tasks. The networks ingress, proxy and monitoring are larger if the max of the groups requires it. Default: 24."
    default: ""
  overlayEncryption:
    description: "Encrypt the overlay networks that the program creates, including ingress (IPsec between the nodes). Default: false."
    default: ""
  proxy:
    description: HTTP proxy of the nodes, for images and packages. Its fields are in docs/configuration.md.
    default: ""
  ntpServers:
    description: "Time servers of the nodes. If empty, the nodes use those of the image. Default: []."
    default: ""
  dispatcherHeartbeatSeconds:
    description: "Interval at which each node sends a heartbeat to the managers. A node is down after three missed heartbeats. Default: 5."
    default: ""
  certificateDays:
    description: "Days for which a node's swarm certificate is valid. A node that was off for longer cannot join again by itself. An edit applies when a node renews its certificate. `swarmctl keys rotate ca` renews all certificates immediately. Default: 90."
    default: ""
  autolock:
    description: "Encrypt the swarm's data on the managers' disks. The key is not on these disks (docs/hardening.md). Managers unlock themselves after a restart. Needs the cloud's metadata service. Default: false."
    default: ""
  rotateWorkerToken:
    description: "Rotate the workers' join token at the end of each update in which workers have joined, so that the token in their user data is useless (docs/hardening.md). Default: false."
    default: ""
  hardening:
    description: "Give the nodes and the platform's services fewer rights, and audit changes to Docker's files (docs/hardening.md). An edit makes existing nodes stale. Default: false."
    default: ""
  autoscale:
    description: Let the autoscaler add and remove workers (docs/autoscaler.md). Without this key, the number of workers only changes when you edit the groups. Its fields are in docs/configuration.md.
    default: ""
  monitoring:
    description: Run Prometheus, Alertmanager and their exporters on the swarm (docs/monitoring.md). {} uses the defaults. Without this key, there is no monitoring. Its fields are in docs/configuration.md.
    default: ""
  slackWebhook:
    description: "URL of the Slack webhook that gets alerts and events of the autoscaler. A secret: `pulumi config set --secret swarm:slackWebhook` asks for it. Needs monitoring."
    default: ""
  deadMansSwitchUrl:
    description: URL of an external service that notifies you if alerting fails. Alertmanager calls the URL once a minute, and the service notifies you when the calls stop. A secret. Needs monitoring.
    default: ""
  logs:
    description: Store the logs of all containers and nodes in one place (docs/logs.md). {} uses the defaults. Without this key, logs stay on the nodes. Needs monitoring. Its fields are in docs/configuration.md.
    default: ""
  autoscalerService:
    description: Run the autoscaler as a service on the managers (docs/autoscaler.md). Needs autoscale, monitoring, and the secrets autoscalerCloud, autoscalerStateKey and autoscalerPassphrase. Its fields are in docs/configuration.md.
    default: ""
  autoscalerCloud:
    description: The clouds.yaml of the autoscaler's service, with its application credential. A secret.
    default: ""
  autoscalerStateKey:
    description: Key with which the autoscaler's service reads and writes the bucket with the state, in the format of an AWS credentials file. A secret.
    default: ""
  autoscalerPassphrase:
    description: Passphrase of the stack's secrets, for the autoscaler's service. A secret.
    default: ""
  consul:
    description: "Run Consul on the managers: a catalogue with DNS names for services in the swarm and outside it (docs/discovery.md). {} uses the defaults. Without this key, Consul does not run. Its fields are in docs/configuration.md."
    default: ""
  vault:
    description: Run Vault on the managers, for secrets that change, expire or are audited (docs/vault.md). {} uses the defaults. Without this key, Vault does not run. Needs the secret vaultKey. Its fields are in docs/configuration.md.
    default: ""
  vaultKey:
    description: "Key that unseals Vault: 32 random bytes in hexadecimal (docs/vault.md). The program also derives its login to Vault from this key. Keep a copy outside the cluster, because Vault's data is lost without the key. A secret."
    default: ""
  vaultTransitToken:
    description: Token with which the servers use the other Vault of vault.transit. A secret.
    default: ""
  backup:
    description: "Back up the swarm every hour: services, networks, secrets, configs and nodes (docs/backup.md). Needs a bucket or a directory. Without this key, there are no backups. Its fields are in docs/configuration.md."
    default: ""
  backupKey:
    description: Key to the bucket with the backups, in the format of an AWS credentials file. A secret.
    default: ""
  tls:
    description: Serve HTTPS with certificates that clients accept (docs/https.md). Needs tls.acme, tls.vault or the secret tlsCertificates. Without this key, Traefik has only a self-signed certificate. Its fields are in docs/configuration.md.
    default: ""
  tlsCertificates:
    description: Your own certificates with their chains and private keys, as one PEM text. A secret.
    default: ""
  acmeAccountKey:
    description: HMAC key for tls.acme.accountId, from the certificate authority. A secret.
    default: ""
  acmeDnsHook:
    description: URL of a web service that creates DNS records to prove that you own the names (docs/https.md). Wildcard names need it, or tls.acme.dnsChallenge. A secret.
    default: ""
  dns:
    description: Create DNS records for the ingress address and the managers (docs/dns.md). Without this key, the cluster has no DNS names. Its fields are in docs/configuration.md.
    default: ""
  dnsKey:
    description: TSIG key for dns.server, in base64. A secret.
    default: ""
  demo:
    description: "Run the demo service whoami. Traefik serves it at the path /whoami. Default: false."
    default: ""
  deadlines:
    description: How long an update waits before it fails. Its fields are in docs/configuration.md.
    default: ""
  planGuard:
    description: Limits for the changes of one update (docs/runbook.md). An update that exceeds them is refused. Its fields are in docs/configuration.md.
    default: ""
  allow:
    description: Allowances for changes that planGuard refuses. Each one ends after a given day, at most 31 days ahead. To allow something for longer, edit planGuard instead. A refused update prints the line to add here. Its fields are in docs/configuration.md.
    default: ""
  flavorPrices:
    description: "Price of a server per hour for each flavor, all in the same currency. The plan guard then shows how much an update changes the price. Default: {}."
    default: ""
  openstack:maxRetries: 10
