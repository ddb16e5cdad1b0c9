import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { retryOnConflict } from "../../ops/connection/docker";
import { withManager } from "../../ops/connection/managers";
import { quote } from "../../ops/connection/quote";
import { htpasswd } from "../support/htpasswd";
import { secondsUntil } from "./support/faults";
import { asRoot, onManager, onWorker } from "./support/on-manager";
import { logFolder, refusal, say, type RunResult } from "./support/run";
import type { LabStack } from "./support/stack";
import { swarmctl } from "./support/swarmctl";

/** Every node reaches it through the routing mesh. Docker needs no TLS for this address. */
const registry = "127.0.0.1:5001";
const worker = "lab-worker-az1-0";

const registryCompose = (password: string): string => `services:
  registry:
    image: registry:2.8
    command: [serve, /settings.yml]
    ports: ["5001:5000"]
    volumes: ["images:/images"]
    configs: [{source: settings, target: /settings.yml}, {source: users, target: /users}]
    deploy: {placement: {constraints: [node.hostname == ${worker}]}}
configs:
  settings:
    content: |
      version: 0.1
      storage: {filesystem: {rootdirectory: /images}}
      http: {addr: ":5000"}
      auth: {htpasswd: {realm: lab, path: /users}}
  users: {content: ${JSON.stringify(htpasswd("deploy", password).replaceAll("$", () => "$$"))}}
volumes: {images: {}}
`;

/** The programs of the application's images. The web server returns what the database says. */
const programs = {
  mysql: "net.createServer((client) => client.end(process.env.MYSQL_DATABASE)).listen(3306)",
  wordpress:
    "http.createServer((_, answer) => net.connect(3306, process.env.WORDPRESS_DB_HOST)" +
    ".on('error', () => answer.end()).pipe(answer)).listen(80)",
};

/** Builds an image that runs a program, and moves it to the registry. Reads the password from standard input. */
function pushScript(image: string, program: string): string {
  const entrypoint = `ENTRYPOINT ${JSON.stringify(["/usr/local/bin/node", "--eval", program])}`;
  return `set -e
    export DOCKER_CONFIG=$(mktemp -d)
    trap 'docker rm empty; rm -r "$DOCKER_CONFIG"' EXIT
    docker create --name empty swarm/node:20
    docker login --username deploy --password-stdin ${registry}
    docker commit --change ${quote(entrypoint)} empty ${image}
    docker push --quiet ${image}
    docker rmi ${image}`;
}

/** Has the parts that compose files for WordPress usually have, and nothing for a swarm. Only its images differ. */
const blogCompose = `services:
  db:
    image: ${registry}/mysql:8
    restart: always
    environment: [MYSQL_DATABASE=articles, MYSQL_RANDOM_ROOT_PASSWORD=1]
    expose: [3306]
    volumes: ["db:/var/lib/mysql"]
  wordpress:
    image: ${registry}/wordpress:8
    restart: always
    depends_on: [db]
    ports: ["8000:80"]
    environment: {WORDPRESS_DB_HOST: db}
    volumes: ["wordpress:/var/www/html"]
volumes:
  db:
  wordpress:
`;

/** An application with images from a registry that requires a login. The registry runs in the cluster. */
export function privateRegistryOnCluster(cluster: LabStack): void {
  const deploy = async (name: string, compose: string): Promise<RunResult> => {
    const file = join(logFolder, `${name}.yml`);
    writeFileSync(file, compose);
    return swarmctl(cluster, "stack", "deploy", file, "--stack=lab");
  };
  const setLogin = async (password: string): Promise<void> => {
    cluster.editConfig((config) => {
      config["swarm:registries"] = { [registry]: { user: "deploy", password } };
    });
    const { seconds } = await cluster.up();
    say(`a login for a registry is set: up: ${Math.round(seconds)} s`);
  };
  const untilBlogAnswers = async (): Promise<void> => {
    const { access } = await cluster.outputs();
    const ask = "curl --silent --max-time 10 http://127.0.0.1:8000/";
    await secondsUntil("the blog to answer", 5, async () => (await onManager(access, ask)) === "articles");
  };

  it("runs an application like WordPress from a private registry, but not without the login", async () => {
    await deploy("private", registryCompose("first"));
    const { access } = await cluster.outputs();
    const ask = `curl --silent --max-time 10 http://${registry}/v2/`;
    await secondsUntil("the registry", 3, async () => (await onManager(access, ask)).includes("UNAUTHORIZED"));
    for (const [name, program] of Object.entries(programs))
      await onManager(access, pushScript(`${registry}/${name}:8`, program), { stdin: "first" });
    expect(await refusal(deploy("blog", blogCompose))).to.include("cannot resolve the image");
    await setLogin("first");
    const { seconds } = await deploy("blog", blogCompose);
    say(`an application with private images is deployed: ${Math.round(seconds)} s`);
    await untilBlogAnswers();
  });

  it("replaces the password of the registry without a restart, and a worker can pull with the new one", async () => {
    const outputs = await cluster.outputs();
    const tasks = async (): Promise<string> =>
      onManager(outputs.access, "docker stack ps --quiet --filter desired-state=running blog | sort");
    const before = await tasks();
    await deploy("private", registryCompose("second"));
    await setLogin("second");
    expect(await tasks()).to.equal(before);
    // Docker keeps the login of a service when the service is updated. The worker starts without the images.
    const ofBlog = "--filter label=com.docker.stack.namespace=blog";
    const update = async (options: string): Promise<void> =>
      withManager(outputs.access, async (manager) => {
        for (const service of ["blog_db", "blog_wordpress"])
          await retryOnConflict(async () => asRoot(manager, `docker service update --detach ${options} ${service}`));
      });
    await update(`--replicas 0 --constraint-add node.hostname==${worker}`);
    const prune = `docker container prune --force ${ofBlog} >/dev/null; docker ps --all --quiet ${ofBlog}`;
    await secondsUntil("the blog to end", 3, async () => (await onWorker(outputs, worker, prune)) === "");
    const images = `docker image ls --all --format '{{.Repository}} {{.ID}}' | sed -n 's|^${registry}/.* ||p'`;
    expect(await onWorker(outputs, worker, `${images} | xargs -r docker rmi --force >/dev/null; ${images}`)).to.equal(
      "",
    );
    await update("--replicas 1");
    const running = `docker ps --quiet ${ofBlog} | wc -l`;
    await secondsUntil("the blog on the worker", 5, async () => Number(await onWorker(outputs, worker, running)) === 2);
    await untilBlogAnswers();
    for (const name of ["blog", "private"])
      await swarmctl(cluster, "stack", "rm", name, "--yes", "--volumes", "--stack=lab");
  });
}
