import { expect } from "chai";
import { takenNames } from "../../../ops/application/traefik-names";

describe("takenNames", () => {
  const labels = (given: Readonly<Record<string, string>>): Record<string, string> => ({
    "traefik.enable": "true",
    ...Object.fromEntries(Object.entries(given).map(([key, value]) => [`traefik.http.${key}`, value])),
  });
  const Labels = labels({ "routers.shop.rule": "Host(`shop.example`)", "middlewares.auth.basicauth.users": "a" });
  const shop = { ID: "shop", Version: { Index: 1 }, Spec: { Name: "shop_web", Labels, Mode: {}, TaskTemplate: {} } };

  for (const [what, given, expected] of [
    ["accepts the same middleware", { "middlewares.auth.basicauth.users": "a" }, []],
    [
      "refuses another middleware with the same name",
      { "middlewares.auth.basicauth.users": "b" },
      [`Traefik's http middleware "auth" belongs to the service shop_web`],
    ],
    [
      "refuses the same rule under another name",
      { "routers.test.rule": "Host(`shop.example`)" },
      [`Traefik's http router "test" has the same rule as the http router "shop" of the service shop_web`],
    ],
    [
      "accepts the same rule with a priority",
      { "routers.test.rule": "Host(`shop.example`)", "routers.test.priority": "100" },
      [],
    ],
  ] as const)
    it(what, () => {
      const compose = { services: { web: { deploy: { labels: labels(given) } } } };
      expect(takenNames("test", compose, [shop])).to.deep.equal(expected);
    });
});
