import type { AxiosError, AxiosRequestConfig, AxiosResponse, AxiosStatic } from "axios";
import type { CloudAccess } from "../../settings/specs";
import { OperationError } from "../errors";
import { Pending, waitFor } from "../wait";
import type { DnsProof } from "./dns-proof";

const axios = require("axios") as AxiosStatic;

const answerMilliseconds = 30_000;

/** Deadline in seconds for Designate to bring a change to its name servers. */
const activeSeconds = 600;

/** The fields that this program reads (https://docs.openstack.org/api-ref/dns/dns-api-v2-index.html#recordsets). */
interface RecordSet {
  readonly id: string;
  /** "ACTIVE" when the name servers have it. */
  readonly status: string;
}

/** Records in a zone of Designate. Requests go through the cluster's proxy if it has one. */
export function designateProof(access: CloudAccess): DnsProof {
  const { url } = access;
  const find = async (ask: Ask, name: string): Promise<RecordSet | undefined> =>
    (await ask<{ recordsets: RecordSet[] }>({ url, params: { name: `${name}.`, type: "TXT" } })).recordsets[0];
  return {
    create: async (name, value) => {
      const ask = await logIn(access);
      const records = [`"${value}"`];
      // an issuer that was killed may have left one
      const old = await find(ask, name);
      // without a TTL, the record has the zone's, which the operators of the cloud accept
      const { id } = await ask<RecordSet>(
        old === undefined
          ? { method: "POST", url, data: { name: `${name}.`, type: "TXT", records } }
          : { method: "PUT", url: `${url}/${old.id}`, data: { records } },
      );
      await waitFor({ what: `Designate to serve the record ${name}`, deadlineSeconds: activeSeconds }, async () => {
        const { status } = await ask<RecordSet>({ url: `${url}/${id}` });
        return status === "ACTIVE" ? undefined : new Pending(`its status is ${status}`);
      });
    },
    remove: async (name) => {
      const ask = await logIn(access);
      const found = await find(ask, name);
      if (found !== undefined) await ask({ method: "DELETE", url: `${url}/${found.id}` });
    },
  };
}

/** Sends a request to Designate, and returns the body of its answer. */
type Ask = <T>(request: AxiosRequestConfig) => Promise<T>;

/** https://docs.openstack.org/api-ref/identity/v3/#authenticating-with-an-application-credential */
async function logIn({ authUrl, credential }: CloudAccess): Promise<Ask> {
  const identity = { methods: ["application_credential"], application_credential: credential };
  const login = await send("Keystone", { method: "POST", url: `${authUrl}/auth/tokens`, data: { auth: { identity } } });
  const headers = { "X-Auth-Token": String(login.headers["x-subject-token"]) };
  return async <T>(request: AxiosRequestConfig) => (await send<T>("Designate", { ...request, headers })).data;
}

/** @throws OperationError without the library's own error, which contains the credential. */
async function send<T>(service: string, request: AxiosRequestConfig): Promise<AxiosResponse<T>> {
  return axios.request<T>({ ...request, timeout: answerMilliseconds, maxRedirects: 0 }).catch((error: unknown) => {
    const { response, message } = error as AxiosError<{ message?: string; error?: { message?: string } } | undefined>;
    if (response === undefined) throw new OperationError(`${service} does not answer: ${message}`);
    const reason = response.data?.message ?? response.data?.error?.message ?? response.statusText;
    throw new OperationError(`${service} answers ${response.status}: ${reason}`);
  });
}
