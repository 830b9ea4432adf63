// A small S3 server on loopback, with one bucket, `florin`, and a key that cannot create buckets.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';

const DENIED = '<Error><Code>AccessDenied</Code></Error>';
const etagOf = (body) => `"${createHash('md5').update(body).digest('hex')}"`;

export class S3Server {
  /** Each key's body. */
  objects = new Map();
  /** The kind of each request so far: LIST, or its method. */
  requests = [];
  /** Returns whether to refuse a request. It may take its time. */
  refuses = async () => false;
  storageClass = 'STANDARD';
  #metadata = new Map();
  #server = createServer((request, response) => this.#serve(request, response).catch(() => response.destroy()));

  static async start(t) {
    const s3 = new S3Server();
    await once(s3.#server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => s3.#server.close().closeAllConnections());
    return s3;
  }

  /** Defines rclone's remote `offsite`, with static keys, so that rclone asks no other server. */
  get env() {
    return {
      RCLONE_CONFIG: '/dev/null',
      RCLONE_CONFIG_OFFSITE_TYPE: 's3',
      RCLONE_CONFIG_OFFSITE_PROVIDER: 'Other',
      RCLONE_CONFIG_OFFSITE_ENDPOINT: `http://127.0.0.1:${this.#server.address().port}`,
      RCLONE_CONFIG_OFFSITE_ACCESS_KEY_ID: 'archiver',
      RCLONE_CONFIG_OFFSITE_SECRET_ACCESS_KEY: 'secret',
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_CA_BUNDLE: undefined,
    };
  }

  #listing(prefix, delimiter) {
    const below = [...this.objects.keys()].filter((key) => key.startsWith(prefix)).sort();
    const folderOf = (key) => (delimiter && key.includes('/', prefix.length) ? key.slice(0, key.indexOf('/', prefix.length) + 1) : null);
    const files = below.filter((key) => !folderOf(key)).map((key) =>
      `<Contents><Key>${key}</Key><Size>${this.objects.get(key).length}</Size><ETag>${etagOf(this.objects.get(key))}</ETag>` +
      `<LastModified>2027-01-01T00:00:00.000Z</LastModified><StorageClass>${this.storageClass}</StorageClass></Contents>`);
    const folders = [...new Set(below.map(folderOf).filter(Boolean))].map((folder) => `<CommonPrefixes><Prefix>${folder}</Prefix></CommonPrefixes>`);
    return `<ListBucketResult><IsTruncated>false</IsTruncated>${files.join('')}${folders.join('')}</ListBucketResult>`;
  }

  async #serve(request, response) {
    const body = await buffer(request);
    const { pathname, searchParams } = new URL(request.url, 'http://s3');
    const [, bucket, key] = decodeURIComponent(pathname).match(/^\/([^/]*)\/?(.*)$/);
    const kind = !key && request.method === 'GET' ? 'LIST' : request.method;
    this.requests.push(kind);
    if (bucket !== 'florin' || (!key && kind !== 'LIST') || (await this.refuses(kind, key))) return response.writeHead(403).end(DENIED);
    if (kind === 'LIST') return response.end(this.#listing(searchParams.get('prefix') ?? '', searchParams.get('delimiter')));
    if (kind === 'PUT') {
      this.objects.set(key, body);
      this.#metadata.set(key, Object.entries(request.headers).filter(([name]) => name.startsWith('x-amz-meta-')));
    }
    const object = this.objects.get(key);
    if (!object) return response.writeHead(404).end();
    response.writeHead(200, {
      ...Object.fromEntries(this.#metadata.get(key) ?? []),
      ETag: etagOf(object),
      'Last-Modified': new Date().toUTCString(),
      'Content-Length': kind === 'PUT' ? 0 : object.length,
    });
    return response.end(kind === 'GET' ? object : undefined);
  }
}
