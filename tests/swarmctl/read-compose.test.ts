import { expect } from "chai";
import { parse } from "yaml";
import { toYaml } from "../../ops/application/application";
import { stackFiles } from "../../ops/swarm/stack-files";
import { resolvedCompose, stackText } from "../../ops/swarm/stack-images";
import { ComposeReader } from "../../swarmctl/compose/read-compose";

/** What is made of a compose file. */
function read(
  text: string,
  environment: Readonly<Record<string, string>> = {},
  files: Readonly<Record<string, string | Buffer>> = {},
): { tree: Record<string, unknown>; name: string | undefined; reader: ComposeReader } {
  const reader = new ComposeReader({
    environment,
    read: (path) => {
      const content = files[path];
      if (content === undefined) throw new Error(`${path}: no such file.`);
      return Buffer.from(content);
    },
    isOwnFile: (path) => path.startsWith("/home/alice/shop/"),
  });
  const { compose = "", name } = reader.read(text, (own = "shop") => own) ?? {};
  return { tree: parse(compose) as Record<string, unknown>, name, reader };
}

/** The value of a field of the only service. */
function valueOf(field: string, value: string, environment: Readonly<Record<string, string>> = {}): unknown {
  const { tree } = read(`services: {a: {image: "a:1", deploy: {${field}: ${value}}}}`, environment);
  return (tree["services"] as { a: { deploy: Record<string, unknown> } }).a.deploy[field];
}

/** What becomes of services and the rest of the file. */
function servicesOf(text: string): { readonly services: unknown; readonly notes: readonly string[] } {
  const { tree, reader } = read(text);
  expect(reader.faults).to.deep.equal([]);
  return { services: tree["services"], notes: reader.notes };
}

describe("a compose file", () => {
  it("in the shape of WordPress needs no change", () => {
    const { tree, name, reader } = read(
      `
name: blog
version: "3.1"
x-all: &all {restart: always}
services:
  db:
    <<: *all
    image: mariadb:11
    env_file: db.env
    environment: [MYSQL_DATABASE=blog, MYSQL_USER, TZ]
    volumes: [db:/var/lib/mysql]
  wordpress:
    <<: *all
    image: wordpress:\${TAG:-6}
    depends_on: {db: {condition: service_healthy}}
    environment: {WORDPRESS_DB_HOST: db, WORDPRESS_DEBUG: 1}
    configs: [{source: php, target: /usr/local/etc/php/conf.d/own.ini, mode: 0444}]
    secrets: [salt]
configs: {php: {file: ./php.ini}}
secrets: {salt: {environment: SALT}}
volumes: {db: }
`,
      { SALT: "hunter2", MYSQL_USER: "wp" },
      {
        "db.env": "# a comment\nMYSQL_PASSWORD='a$b'\nMYSQL_DATABASE=other\n",
        "./php.ini": "memory_limit = ${LIMIT}\n",
      },
    );
    expect(reader.faults).to.deep.equal([]);
    expect(name).to.equal("blog");
    expect(tree).to.deep.equal({
      services: {
        db: {
          image: "mariadb:11",
          volumes: ["db:/var/lib/mysql"],
          restart: "always",
          environment: { MYSQL_PASSWORD: "a$$b", MYSQL_DATABASE: "blog", MYSQL_USER: "wp" },
        },
        wordpress: {
          image: "wordpress:6",
          configs: [{ source: "php", target: "/usr/local/etc/php/conf.d/own.ini", mode: 0o444 }],
          secrets: ["salt"],
          restart: "always",
          environment: { WORDPRESS_DB_HOST: "db", WORDPRESS_DEBUG: "1" },
        },
      },
      volumes: { db: null },
      configs: { php: { content: "memory_limit = ${LIMIT}\n" } },
      secrets: { salt: { environment: "secrets.salt" } },
    });
    expect(reader.values).to.deep.equal({ "secrets.salt": Buffer.from("hunter2") });
  });

  it("is told all of its faults at once", () => {
    const { reader } = read(`
services:
  vote: {build: ./vote, volumes: ["./vote:/app", "data:/data", {type: bind, source: ~/x, target: /x}]}
  db: {image: "postgres:\${VERSION:?name one}", env_file: [db.env, {path: other.env, required: false}], command: "echo $"}
configs: {a: {file: a.conf}, b: {}}
secrets: {c: {environment: C}, d: {external: true}}
`);
    expect(reader.faults).to.deep.equal([
      "variable VERSION: not set (name one); set it in the environment.",
      'services.db.command: no variable follows a "$"; write "$$" for a dollar sign.',
      "configs.a: a.conf: no such file.",
      "configs.b: has no content; name a file, or set external to true.",
      "secrets.c: the variable C is not set; set it in the environment.",
      "services.vote: has no image; build it, push it to a registry, and name it under image.",
      'services.vote.volumes: "./vote" is on this machine, not on the nodes; use configs for files, and a volume for data.',
      'services.vote.volumes: "~/x" is on this machine, not on the nodes; use configs for files, and a volume for data.',
      "services.db.env_file: db.env: no such file.",
    ]);
  });

  it("is told what Docker would not store, or would store with other characters", () => {
    const text =
      "services: {a: {image: x, env_file: a.env}}\nsecrets: {s: {file: big}}\nconfigs: {c: {file: big}, d: {file: bigger}}";
    const [big, bigger] = [512_000, 1_024_000].map((size) => Buffer.alloc(size, "x"));
    const files = { "a.env": Buffer.from("A=zürich", "latin1"), big: big ?? "", bigger: bigger ?? "" };
    expect(read(text, {}, files).reader.faults).to.deep.equal([
      "configs.d: has 1024000 bytes; Docker accepts less than 1024000.",
      "secrets.s: has 512000 bytes; Docker accepts less than 512000.",
      "services.a.env_file: a.env is not UTF-8; save the file as UTF-8.",
    ]);
  });

  it("may not take the ports of HTTP from all services", () => {
    const labels = (entrypoints: string): string =>
      `services: {db: {image: "a:1", deploy: {labels: ["traefik.tcp.routers.db.rule=HostSNI(\`*\`)"${entrypoints}]}}}`;
    expect(read(labels("")).reader.faults).to.deep.equal([
      'services.db.deploy.labels: the TCP router "db" would take ports 80 and 443 from all services; add the label traefik.tcp.routers.db.entrypoints.',
    ]);
    expect(read(labels(', "traefik.tcp.routers.db.entryPoints=postgres"')).reader.faults).to.deep.equal([]);
  });

  for (const [text, fault] of [
    ["services: [", /^Flow sequence .*; correct the file\.$/],
    ["a: 1", /^services: use a map of services\.$/],
    ["", /^file: use a map\.$/],
    ["services: {a: }", /^services\.a: use a map\.$/],
    [
      "services: {a: {image: x, environment: 5}}",
      /^services\.a\.environment: does not have the form that Docker expects\.$/,
    ],
    [
      "x-a: &a [*a]\nservices: {a: {image: x}}",
      /^the alias "\*a" repeats the value that contains it; correct the file\.$/,
    ],
  ] as const)
    it(`is refused if it is ${JSON.stringify(text)}`, () => {
      const { reader } = read(text);
      expect(reader.faults.join()).to.match(fault);
    });

  const variables: readonly (readonly [string, unknown])[] = [
    ["$A-$B", "1-"],
    ["${A}${C}", "1"],
    ["${C-x} ${C:-x} ${B-x} ${B:-x}", " x x x"],
    ["${A:+x}${B:+x}${C+x}", "xx"],
    ["$$A", "$$A"],
    ["${B:-${C:-x}}-${A:-${B}}", "x-1"],
    ['${B:-{"x":{}}}', '{"x":{}}'],
  ];
  for (const [text, value] of variables)
    it(`gets ${JSON.stringify(value)} for ${text}`, () => {
      expect(valueOf("endpoint_mode", JSON.stringify(text), { A: "1", C: "" })).to.equal(value);
    });

  it("can use the name of its stack", () => {
    const text =
      'services: {a: {image: "a:1", deploy: {labels: ["traefik.http.routers.$COMPOSE_PROJECT_NAME.rule=x"]}}}';
    const labels = (before: string): unknown => {
      const { tree, reader } = read(`${before}${text}`, { APP: "blog" });
      expect([...reader.fromShell].filter((one) => one.includes("traefik"))).to.deep.equal([]);
      return (tree["services"] as { a: { deploy: { labels: object } } }).a.deploy.labels;
    };
    expect(labels("")).to.deep.equal({ "traefik.http.routers.shop.rule": "x" });
    expect(labels("name: $APP-1\n")).to.deep.equal({ "traefik.http.routers.blog-1.rule": "x" });
  });

  it("gets numbers where Docker takes no text, and text elsewhere", () => {
    expect(valueOf("replicas", '"${N:-2}"')).to.equal(2);
    expect(valueOf("endpoint_mode", '"${N}"', { N: "1.10" })).to.equal("1.10");
    expect(valueOf("mode", '"0440"')).to.equal(0o440);
  });

  it("may have labels as a list, as Docker's examples do, and parts without content", () => {
    expect(valueOf("labels", '["traefik.enable=true", "rule=Host(`a`) && Path(`/=`)", lone]')).to.deep.equal({
      "traefik.enable": "true",
      rule: "Host(`a`) && Path(`/=`)",
      lone: "",
    });
    const { tree, reader } = read('services: {a: {image: "a:1", deploy: }, b: {image: "b:1", deploy: {labels: }}}');
    const { compose } = stackFiles("x", toYaml(tree), {});
    expect(reader.faults).to.deep.equal([]);
    expect(resolvedCompose(stackText("x", compose), new Map()))
      .to.include("swarm.image: a:1")
      .and.include("swarm.image: b:1");
  });

  it("keeps all digits of a number", () => {
    const { tree } = read(
      'services: {a: {image: "a:1", environment: {CHANNEL: 123456789012345678, SIZE: 0x10, RATE: 0.5}}}',
    );
    expect(tree["services"]).to.have.nested.property("a.environment").that.deep.equals({
      CHANNEL: "123456789012345678",
      SIZE: "16",
      RATE: "0.5",
    });
  });

  it("comes with a note on what Docker ignores in a swarm", () => {
    const { reader } = read(
      'services: {a: {image: "a:1", privileged: true, links: [b], networks: {n: {ipv4_address: 10.0.0.9}}, ports: ["127.0.0.1:5432:5432", 81]}}\nnetworks: {n: }',
    );
    expect([reader.faults, reader.notes]).to.deep.equal([
      [],
      [
        "services.a: Docker ignores privileged, links, networks.n.ipv4_address in a swarm.",
        'services.a.ports: the firewall blocks "127.0.0.1:5432:5432"; clients reach services through Traefik, see docs/services.md.',
      ],
    ]);
  });

  it("may have limits, ports and other parts in the form of docker compose", () => {
    const { tree, reader } = read(`
services:
  a:
    image: "a:1"
    command: null
    pull_policy: always
    platform: linux/amd64
    scale: 2
    cpus: 0.5
    mem_limit: 512m
    mem_reservation: 104857600
    deploy: {resources: {limits: {memory: 1073741824, pids: 100}}}
    ports: [{name: web, host_ip: 127.0.0.1, target: 80, published: "8080", app_protocol: http}]
    volumes: [{type: tmpfs, target: /t, tmpfs: {size: "1000"}}]
`);
    expect(reader.faults).to.deep.equal([]);
    expect(tree["services"]).to.deep.equal({
      a: {
        image: "a:1",
        volumes: [{ type: "tmpfs", target: "/t", tmpfs: { size: 1000 } }],
        ports: [{ target: 80, published: 8080 }],
        deploy: {
          replicas: 2,
          resources: {
            limits: { cpus: "0.5", memory: "1073741824", pids: 100 },
            reservations: { memory: "104857600" },
          },
        },
      },
    });
    expect(reader.notes).to.deep.equal([
      "services.a: Docker ignores platform in a swarm.",
      'services.a.ports: the firewall blocks "127.0.0.1:8080:80"; clients reach services through Traefik, see docs/services.md.',
    ]);
  });

  it("may not take the ports of the nodes themselves, in any form", () => {
    const faults = (ports: string): readonly string[] =>
      read(`services: {git: {image: "git:1", ports: ${ports}}}`).reader.faults;
    const ssh = "services.git.ports: 22/tcp is in use by SSH on every node; publish another port.";
    for (const port of ['"22:22"', "22:2222", '"0.0.0.0:22:22/tcp"', '"20-25:20-25"', '{target: 22, published: "22"}'])
      expect(faults(`[${port}]`), port).to.deep.equal([ssh]);
    expect(faults('["22:22/TCP", {target: 22, published: 22, protocol: Tcp}]')).to.deep.equal([ssh, ssh]);
    expect(faults('["8600:53/udp", {target: 1, published: 8500, mode: host}]')).to.deep.equal([
      "services.git.ports: 8600/udp is reserved for Consul on the managers; publish another port.",
    ]);
    expect(faults('["53:53/udp", {target: 1, published: 2377, mode: host}]')).to.deep.equal([
      "services.git.ports: 53/udp is in use by the nodes' DNS resolver on every node; publish another port.",
      "services.git.ports: 2377/tcp is in use by Docker Swarm on every node; publish another port.",
    ]);
    expect(faults('[22, "22", "2222:22", "22:22/udp", "8080:80", {target: 22}]')).to.deep.equal([]);
  });

  it("may not take the ports of Traefik from the managers", () => {
    const faults = (ports: string): readonly string[] =>
      read(`services: {web: {image: "web:1", ports: ${ports}}}`).reader.faults;
    const fault = (port: string): string =>
      `services.web.ports: ${port} is in use by Traefik; remove the port, and add labels for Traefik, see docs/services.md.`;
    expect(faults('["80:80", "443:8443/tcp"]')).to.deep.equal([fault("80/tcp"), fault("443/tcp")]);
    expect(faults('["443:443/udp", {target: 80, published: 80, mode: host}]')).to.deep.equal([]);
  });

  it("runs services once that do not restart, or whose end others wait for", () => {
    const { services, notes } = servicesOf(`
x-deploy: &deploy {update_config: {order: start-first}, placement: {constraints: [node.role == worker]}}
services:
  web: {image: "web:1", depends_on: {migrate: {condition: service_completed_successfully}, db: {condition: service_healthy}}}
  migrate: {image: "web:1", restart: on-failure, deploy: *deploy}
  seed: {image: "seed:1", restart: "no", depends_on: [web]}
  db: {image: "db:1", restart: "no", deploy: {restart_policy: {condition: any}}}
`);
    expect(services).to.deep.equal({
      web: { image: "web:1" },
      migrate: {
        image: "web:1",
        restart: "on-failure",
        deploy: { placement: { constraints: ["node.role == worker"] }, mode: "replicated-job" },
      },
      seed: { image: "seed:1", restart: "no", deploy: { mode: "replicated-job" } },
      db: { image: "db:1", restart: "no", deploy: { restart_policy: { condition: "any" } } },
    });
    expect(notes).to.deep.equal(
      ["migrate", "seed"].map(
        (name) => `services.${name}: runs once, and again after each deploy that changes the application.`,
      ),
    );
  });

  it("may wait for services without a condition", () => {
    for (const others of ["[db]", "{db: }", "{db: {}}"])
      expect(
        servicesOf(`services: {web: {image: "web:1", depends_on: ${others}}, db: {image: "db:1"}}`),
        others,
      ).to.deep.equal({ services: { web: { image: "web:1" }, db: { image: "db:1" } }, notes: [] });
  });

  it("gets networks that span all nodes, where the names of containers work too", () => {
    const { tree, reader } = read(`
services:
  web: {image: "web:1", container_name: shop-web, networks: [back, proxy]}
  db: {image: "db:1", container_name: shop-db}
  cache: {image: "cache:1", networks: {back: {aliases: [redis], priority: 10}}}
networks:
  back:
    driver: bridge
    driver_opts: {com.docker.network.bridge.name: br0}
    enable_ipv6: false
    internal: true
    ipam: {driver: default, config: [{subnet: 10.9.0.0/24, gateway: 10.9.0.1}]}
  proxy: {external: true}
  plain:
`);
    expect(reader.faults).to.deep.equal([]);
    expect(tree).to.deep.equal({
      services: {
        web: {
          image: "web:1",
          container_name: "shop-web",
          networks: { back: { aliases: ["shop-web"] }, proxy: {} },
        },
        db: { image: "db:1", container_name: "shop-db", networks: { default: { aliases: ["shop-db"] } } },
        cache: { image: "cache:1", networks: { back: { aliases: ["redis"] } } },
      },
      networks: {
        back: { internal: true, ipam: { driver: "default", config: [{ subnet: "10.9.0.0/24" }] } },
        proxy: { external: true },
        plain: null,
      },
    });
  });

  it("is refused if a service shares the network of another, or has none", () => {
    const faults = (mode: string): readonly string[] =>
      read(`services: {a: {image: "a:1", network_mode: "${mode}"}}`).reader.faults;
    for (const mode of ["none", "service:vpn", "container:vpn"])
      expect(faults(mode), mode).to.deep.equal([
        "services.a.network_mode: not supported in a swarm; remove it, and change the service so that it works without it.",
      ]);
    expect(faults("host")).to.deep.equal([
      "services.a.network_mode: not supported in a swarm; use the external network host instead, see docs/services.md.",
    ]);
    expect(faults("bridge")).to.deep.equal([]);
  });

  it("may have Traefik's labels where docker compose has them", () => {
    const { services } = servicesOf(`
services:
  web:
    image: "web:1"
    networks: [front]
    labels: {traefik.enable: true, traefik.http.services.web.loadbalancer.server.port: 80, team: shop}
    deploy: {labels: {traefik.http.services.web.loadbalancer.server.port: 8080}}
networks: {front: {name: proxy, external: true}}
`);
    expect(services).to.deep.equal({
      web: {
        image: "web:1",
        networks: ["front"],
        labels: {
          "traefik.enable": "true",
          "traefik.http.services.web.loadbalancer.server.port": "80",
          team: "shop",
        },
        deploy: {
          labels: { "traefik.enable": "true", "traefik.http.services.web.loadbalancer.server.port": "8080" },
        },
      },
    });
  });

  it("is refused if Traefik could not reach a service", () => {
    const faults = (labels: string, networks: string): readonly string[] =>
      read(`services: {a: {image: "a:1", labels: ["traefik.enable=true"${labels}], networks: [${networks}]}}
networks: {proxy: {external: true}, other: {name: proxy}}`).reader.faults;
    const port = (protocol: string): string =>
      `services.a.deploy.labels: Traefik does not know the port of the service; add the label traefik.${protocol}.services.NAME.loadbalancer.server.port.`;
    expect(faults("", "other")).to.deep.equal([
      port("http"),
      "services.a.networks: Traefik reaches only services in the network proxy; add this network, see docs/services.md.",
    ]);
    const tcp = ', "traefik.tcp.routers.a.entrypoints=x", "traefik.tcp.routers.a.rule=HostSNI(`*`)"';
    expect(faults(`${tcp}, "traefik.http.services.a.loadbalancer.server.port=80"`, "proxy")).to.deep.equal([
      port("tcp"),
    ]);
    expect(faults(`${tcp}, "traefik.tcp.services.a.loadbalancer.server.port=80"`, "proxy")).to.deep.equal([]);
  });

  it("comes with a note on data that would not move with its service", () => {
    const notes = (deploy: string, mount = "data:/data"): readonly string[] =>
      servicesOf(`services: {db: {image: "db:1", volumes: ["${mount}"], deploy: {${deploy}}}}
volumes: {data: , shared: {driver_opts: {type: nfs, o: "addr=10.0.0.1", device: ":/x"}}, cloud: {driver: csi}}`).notes;
    expect(notes("")).to.deep.equal([
      'services.db.volumes: the data in "data" stays on one node; add a constraint, so that the service stays there too, see docs/services.md.',
    ]);
    expect(notes("placement: {constraints: [node.labels.group == az1]}")).to.deep.equal([]);
    expect(notes("mode: global")).to.deep.equal([]);
    for (const mount of ["shared:/data", "cloud:/data", "/srv/data:/data"])
      expect(notes("", mount), mount).to.deep.equal([]);
  });

  it("has the services whose profile is on", () => {
    const text = 'services: {vote: {image: "vote:1"}, seed: {build: ./seed, image: "seed:1", profiles: [seed]}}';
    const { tree, reader } = read(text);
    expect(tree["services"]).to.have.all.keys("vote");
    expect(reader.notes).to.deep.equal([
      "services.seed: is not deployed; to deploy it, set COMPOSE_PROFILES to its profile seed.",
    ]);
    expect(read(text, { COMPOSE_PROFILES: "test,seed" }).tree["services"]).to.have.all.keys("vote", "seed");
  });

  it("is refused if it needs what a swarm does not support, with what to do", () => {
    const { reader } = read(
      'include: [b.yml]\nservices: {a: {extends: {service: b}}, b: {image: "b:1", volumes_from: [a], volumes: ["/home/alice/shop/html:/html"]}}',
    );
    const hint = "not supported; run `docker compose config`, and deploy the file that it prints.";
    expect(reader.faults).to.deep.equal([
      `include: ${hint}`,
      `services.a.extends: ${hint}`,
      // `docker compose config` would print it again
      "services.b.volumes_from: not supported in a swarm; remove it, and change the service so that it works without it.",
      // the same for relative paths, which it makes absolute
      'services.b.volumes: "/home/alice/shop/html" is on this machine, not on the nodes; use configs for files, and a volume for data.',
    ]);
  });

  it("tells which texts have a value of the shell, except images", () => {
    const { reader } = read(
      'services: {a: {image: "a:$TAG", command: "serve --password $PASSWORD", user: "${ID:-1}"}}',
      {
        TAG: "1",
        PASSWORD: "hunter2",
      },
    );
    expect([...reader.fromShell]).to.deep.equal(["serve --password hunter2"]);
  });

  it("tells that of the value of a label in a list, too", () => {
    const { reader } = read(
      'services: {a: {image: a, labels: ["one=$ONE"], deploy: {labels: ["two=Bearer $TWO", "$KEY=public"]}}}',
      { ONE: "hunter1", TWO: "hunter2", KEY: "three" },
    );
    expect([...reader.fromShell])
      .to.include.members(["hunter1", "Bearer hunter2"])
      .and.not.to.include("public");
  });

  it("names the variables that are not set", () => {
    const { reader } = read('services: {a: {image: "a:$A$B${C:-1}"}}', { B: "1" });
    expect([[...reader.unset], reader.faults]).to.deep.equal([["A"], []]);
  });

  it("keeps a config that is no text apart", () => {
    const key = Buffer.from([0xff, 0, 1]);
    const { tree, reader } = read('services: {a: {image: "a:1"}}\nconfigs: {k: {file: k}}', {}, { k: key });
    expect([tree["configs"], reader.values]).to.deep.equal([{ k: { environment: "configs.k" } }, { "configs.k": key }]);
  });
});
