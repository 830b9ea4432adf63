// Debian's RabbitMQ for one test, with its own directory, port mapper and loopback ports.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';

import amqp from 'amqplib';

import { run, waitFor } from '../e2e/support/util.js';

export const PASSWORD = 'p@ss/word';

function start(program, args, env) {
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', program, ...args], { env, cwd: env.HOME, stdio: ['pipe', 'ignore', 'inherit'] });
  const exited = once(child, 'exit');
  return { pid: child.pid, kill: () => (child.kill('SIGKILL'), exited) };
}

/** Uses the cluster's ports basePort + 30 to + 33. With `tls` it also serves `tlsUrl`. */
export async function startBroker(cluster, tls) {
  const [port, tlsPort, epmdPort, distPort] = [30, 31, 32, 33].map((offset) => cluster.basePort + offset);
  const home = cluster.path('broker');
  mkdirSync(home);
  const settings = [`listeners.tcp.1 = 127.0.0.1:${port}`, 'default_user = florin', `default_pass = ${PASSWORD}`, 'distribution.listener.interface = 127.0.0.1'];
  if (tls) settings.push(`listeners.ssl.1 = 127.0.0.1:${tlsPort}`, `listeners.ssl.2 = 127.0.0.2:${tlsPort}`, `ssl_options.certfile = ${tls.cert}`, `ssl_options.keyfile = ${tls.key}`, 'ssl_options.verify = verify_none');
  const env = {
    PATH: process.env.PATH,
    LANG: 'C.UTF-8',
    HOME: home,
    ERL_EPMD_PORT: epmdPort,
    ERL_EPMD_ADDRESS: '127.0.0.1',
    RABBITMQ_CTL_ERL_ARGS: '-kernel inet_dist_use_interface {127,0,0,1}',
    RABBITMQ_ALLOW_INPUT: 'true', // the script then becomes the broker, instead of its parent
    RABBITMQ_NODENAME: 'florin@localhost',
    RABBITMQ_DIST_PORT: distPort,
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: '-start_epmd false -kernel inet_dist_use_interface {127,0,0,1} +sbwt none +sbwtdcpu none +sbwtdio none',
    RABBITMQ_CONF_ENV_FILE: `${home}/none`,
    RABBITMQ_CONFIG_FILE: cluster.write('broker/rabbitmq.conf', `${settings.join('\n')}\n`),
    RABBITMQ_ADVANCED_CONFIG_FILE: `${home}/none`,
    RABBITMQ_ENABLED_PLUGINS_FILE: cluster.write('broker/plugins', '[].'),
    RABBITMQ_MNESIA_BASE: `${home}/data`,
    RABBITMQ_LOG_BASE: `${home}/log`,
  };
  const epmd = start('epmd', [], env);
  const login = `florin:${encodeURIComponent(PASSWORD)}`;
  const broker = {
    url: `amqp://${login}@127.0.0.1:${port}`,
    tlsUrl: `amqps://florin@localhost:${tlsPort}/`,
    /** Starts the broker, and opens `channel`. */
    async start() {
      this.process = start('/usr/lib/rabbitmq/bin/rabbitmq-server', [], env);
      const connection = await waitFor('the broker', () => amqp.connect(this.url), 240_000);
      this.channel = await connection.on('error', () => {}).createChannel();
    },
    /** Declares a durable exchange and a queue, both called `name`. */
    async declare(name, pattern = '#', queueArguments = {}, exchangeType = 'topic') {
      await this.channel.assertExchange(name, exchangeType);
      await this.channel.assertQueue(name, { arguments: queueArguments });
      await this.channel.bindQueue(name, name, pattern);
    },
    /** Takes all messages off a queue. */
    async drain(queue) {
      const messages = [];
      for (let message; (message = await this.channel.get(queue, { noAck: true })); ) messages.push(message);
      return messages;
    },
    /** Raises the memory alarm, or ends it. */
    async setAlarm(raised) {
      const args = ['-n', env.RABBITMQ_NODENAME, 'set_vm_memory_high_watermark', raised ? '0.000001' : '0.9'];
      const { code, stderr } = await run('/usr/lib/rabbitmq/bin/rabbitmqctl', args, { env, cwd: home });
      assert.equal(code, 0, stderr);
    },
    async stop() {
      await this.process.kill();
      await epmd.kill();
    },
  };
  await broker.start();
  return broker;
}
