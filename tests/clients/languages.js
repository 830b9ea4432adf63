// How each language's client is generated and built. Every function finds the served description as
// openapi.yaml in its own empty directory, and returns the command that runs the program in days/.
//
// The description is never edited. npm has openapi-generator only in versions of 2020, and Debian lacks
// some of the libraries of that time. Each comment that begins with "Age" makes up for one of those.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { BUILD, ROOT } from '../e2e/support/cluster.js';
import { run } from '../e2e/support/util.js';

export const MODULES = join(ROOT, 'tests/clients/node_modules');
const DAYS = join(ROOT, 'tests/clients/days');
const SDK = join(BUILD, 'clients/conda/dotnet-sdk/lib/dotnet');
const ASPNET = join(BUILD, 'clients/conda/dotnet-aspnetcore/lib/dotnet');

/** Runs a command in `cwd`, which must succeed, and returns what it printed. */
export async function must(cwd, [program, ...args], env = {}) {
  const { code, stdout, stderr } = await run(program, args, { cwd, env: { ...process.env, ...env } });
  assert.equal(code, 0, `${program}: ${stdout.slice(-4000)}${stderr.slice(-4000)}`);
  return stdout;
}

const filesIn = (dir, ending) => readdirSync(dir, { recursive: true }).filter((name) => name.endsWith(ending)).map((name) => join(dir, name));

/** The one version's directory in a directory of the .NET SDK. */
const versionIn = (dir) => join(SDK, dir, readdirSync(join(SDK, dir))[0]);

function write(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

function openapiGenerator(dir, major, generator, output, ...options) {
  // Age: its templates read private fields, which Java 17 forbids.
  const opens = ['java.util', 'java.lang'].flatMap((name) => ['--add-opens', `java.base/${name}=ALL-UNNAMED`]);
  const jar = join(MODULES, `openapi-generator-${major}/bin/openapi-generator.jar`);
  return must(dir, ['java', ...opens, '-jar', jar, 'generate', '-i', 'openapi.yaml', '-g', generator, '-o', output, ...options]);
}

/** The compiler is called directly, with the JSON library that NSwag ships, so that NuGet is not needed. */
async function csharp(dir) {
  const dotnet = (root) => ['env', 'DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1', join(root, 'dotnet')];
  const nswag = join(MODULES, 'nswag/bin/binaries/Net100');
  await must(dir, [...dotnet(ASPNET), join(nswag, 'dotnet-nswag.dll'), 'openapi2csclient', '/input:openapi.yaml', '/output:Client.cs']);
  await must(dir, ['cp', join(nswag, 'Newtonsoft.Json.dll'), '.']);
  const libraries = [...filesIn(join(versionIn('packs/Microsoft.NETCore.App.Ref'), 'ref'), '.dll'), 'Newtonsoft.Json.dll'];
  const compiler = join(versionIn('sdk'), 'Roslyn/bincore/csc.dll');
  await must(dir, [...dotnet(SDK), compiler, '-nologo', '-out:day.dll', ...libraries.map((path) => `-r:${path}`), 'Client.cs', join(DAYS, 'Day.cs')]);
  const framework = { name: 'Microsoft.NETCore.App', version: '10.0.0' };
  write(join(dir, 'day.runtimeconfig.json'), JSON.stringify({ runtimeOptions: { framework } }));
  return [...dotnet(SDK), 'day.dll'];
}

async function java(dir) {
  // Age: Debian has neither the HTTP library of the default, nor Jackson's modules for times and nulls.
  await openapiGenerator(dir, 5, 'java', '.', '--library', 'native', '-p', 'dateLibrary=legacy,openApiNullable=false');
  const sources = join(dir, 'src/main/java');
  // Age: it names the module for times even with legacy dates.
  const client = join(sources, 'org/openapitools/client/ApiClient.java');
  write(client, readFileSync(client, 'utf8').replace(/.*JavaTimeModule.*/g, ''));
  // Age: it uses two annotations of Swagger 1, which only document.
  for (const [name, members] of Object.entries({
    ApiModel: 'String description() default "";',
    ApiModelProperty: 'String value() default ""; String example() default ""; boolean required() default false;',
  })) write(join(sources, `io/swagger/annotations/${name}.java`), `package io.swagger.annotations; public @interface ${name} { ${members} }`);

  const jars = ['jackson-annotations', 'jackson-core', 'jackson-databind', 'jsr305'].map((name) => `/usr/share/java/${name}.jar`);
  const classPath = ['-cp', ['classes', ...jars].join(':')];
  await must(dir, ['javac', ...classPath, '-d', 'classes', ...filesIn(sources, '.java'), join(DAYS, 'Day.java')]);
  return ['java', ...classPath, 'Day'];
}

async function go(dir) {
  // Age: `go-experimental` became the generator `go` in version 5.
  // Age: without the prefix, it declares two enums' equal values under one name.
  await openapiGenerator(dir, 4, 'go-experimental', 'src/openapi', '-p', 'enumClassPrefix=true');
  // Debian's libraries are found through GOPATH, so that no module is downloaded.
  const env = { GO111MODULE: 'off', GOPATH: `${dir}:/usr/share/gocode`, GOCACHE: join(BUILD, 'clients/go-cache') };
  await must(dir, ['/usr/bin/go', 'build', '-o', 'day', join(DAYS, 'day.go')], env);
  return ['./day'];
}

async function php(dir) {
  await openapiGenerator(dir, 5, 'php', '.');
  // Age: it converts a value of any type with `settype`, which PHP 8 refuses for `mixed`.
  const serializer = join(dir, 'lib/ObjectSerializer.php');
  write(serializer, readFileSync(serializer, 'utf8').replace('settype($data, $class);', "$class === 'mixed' || $&"));
  // Composer would write this loader. Age: Guzzle has since moved `build_query` into a class.
  write(join(dir, 'autoload.php'), String.raw`<?php
    namespace GuzzleHttp\Psr7;
    require 'GuzzleHttp/autoload.php';
    spl_autoload_register(fn ($class) => require strtr(str_replace('OpenAPI\Client', 'lib', $class), '\\', '/') . '.php');
    function build_query($parameters) { return Query::build($parameters); }`);
  await must(dir, ['sh', '-c', 'find lib -name "*.php" | xargs php -r "require \'autoload.php\'; foreach (array_slice(\\$argv, 1) as \\$file) require_once \\$file;"']);
  // Age: PHP 8 deprecates the signatures of its classes.
  return ['php', '-d', 'error_reporting=E_ALL&~E_DEPRECATED', '-d', 'auto_prepend_file=autoload.php', join(DAYS, 'day.php')];
}

async function python(dir) {
  await openapiGenerator(dir, 5, 'python', '.');
  return ['env', 'PYTHONPATH=.', '/usr/bin/python3', join(DAYS, 'day.py')];
}

export const LANGUAGES = { csharp, java, go, php, python };
