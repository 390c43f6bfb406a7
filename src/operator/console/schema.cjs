// Prints api/schema.ts: the types of docs/openapi.yaml that the console imports, each on one line. `check` runs this.
const { readFileSync, readdirSync } = require("node:fs");
const { pathToFileURL } = require("node:url");
const { default: openapiTS, astToString } = require("openapi-typescript");
const { factory } = require("typescript");

// TypeScript has a Record and an Error of its own.
const nameOf = (schema) => ({ Record: "KafkaRecord", Error: "Failure" })[schema] ?? schema;

function transform({ format, type }) {
  if (format === "int64") return factory.createTypeReferenceNode(type.includes("null") ? "Int | null" : "Int");
}

function lineOf({ name, type }) {
  const text = astToString(type, { formatOptions: { removeComments: true } })
    .replace(/components\["schemas"\]\["(\w+)"\]/g, (_, schema) => nameOf(schema))
    .replace(/\s+/g, " ");
  return [nameOf(name.text), text.trim()];
}

function importedNames() {
  const files = readdirSync(__dirname, { recursive: true }).filter((file) => /\.tsx?$/.test(file));
  const text = files.map((file) => readFileSync(`${__dirname}/${file}`, "utf8")).join("");
  return [...text.matchAll(/import \{([^}]*)\} from "[\w./]*\/schema"/g)].flatMap(([, names]) => names.match(/\w+/g));
}

openapiTS(pathToFileURL("docs/openapi.yaml"), { transform, defaultNonNullable: false, emptyObjectsUnknown: true }).then(
  (nodes) => {
    const components = nodes.find(({ name }) => name?.text === "components");
    const types = new Map(components.members.find(({ name }) => name.text === "schemas").type.members.map(lineOf));
    const needed = new Set(importedNames());
    for (const name of needed)
      types
        .get(name)
        ?.match(/(?<!")\b[A-Z]\w+/g)
        ?.forEach((used) => needed.add(used));
    console.log("// `src/operator/console/check --format` generates this file from docs/openapi.yaml.");
    console.log('import { Int } from "./json";');
    for (const [name, text] of types) if (needed.has(name)) console.log(`export type ${name} = ${text};`);
  },
);
