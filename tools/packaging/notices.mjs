// Prints the notices that the licences of a build's libraries ask for. The build's own list of dependencies says which
// are shipped, and their packages supply the texts. A licence that is not known here stops the packaging.
//
//   node tools/packaging/notices.mjs FOLDER/fastlog.deps.json
//   node tools/packaging/notices.mjs FOLDER/fastlog.deps.json --components VERSION   the same libraries in CycloneDX
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

// These packages only link to their licence.
const linkedLicences = { HdrHistogram: "CC0-1.0", "K4os.Compression.LZ4": "MIT", "K4os.Hash.xxHash": "MIT" };

// These are translations of C libraries, whose notices they leave out. Every Debian has the originals.
const originals = {
  "K4os.Compression.LZ4": "liblz4-1",
  "K4os.Hash.xxHash": "libxxhash0",
};

// ParquetSharp's native library has other projects compiled in, and its package has none of their notices.
const compiledIntoParquet = ["libbz2-1.0", "liblz4-1", "libxxhash0", "libzstd1", "zlib1g"];

const artifacts = fileURLToPath(new URL("../../artifacts", import.meta.url));
const read = (...path) => readFileSync(join(...path), "utf8").replace(/^\uFEFF/, "").replaceAll("\r", "").trim();
const restored = JSON.parse(read(artifacts, "obj/FastLog.Server/project.assets.json"));

function fail(message) {
  console.error(`notices: ${message}`);
  process.exit(1);
}

// Most packages only name the MIT licence. The SDK has the same one, with its text.
function readMitTerms() {
  const dotnet = realpathSync(execFileSync("sh", ["-c", "command -v dotnet"], { encoding: "utf8" }).trim());
  const terms = read(dirname(dotnet), "LICENSE.txt").match(/Permission is hereby granted[^]*/);
  return terms?.[0] ?? fail(`the LICENSE.txt beside ${dotnet} is not the MIT licence`);
}

// A package that the runtime replaces, or that only helps the compiler, is listed without files.
function* shippedPackages(dependencies) {
  for (const [library, assets] of Object.entries(dependencies.targets[dependencies.runtimeTarget.name])) {
    if (!/^fastlog[./]/i.test(library) && (assets.runtime || assets.native || assets.runtimeTargets)) {
      const [name, version] = library.replace(/^runtimepack\./, "").split("/");
      const folder = Object.keys(restored.packageFolders)
        .map((top) => join(top, name.toLowerCase(), version))
        .find(existsSync);
      yield { name, version, folder: folder ?? fail(`${library} is not restored`) };
    }
  }
}

function readManifest({ name, folder }) {
  const manifest = read(folder, `${name.toLowerCase()}.nuspec`);
  const field = (tag) => manifest.match(new RegExp(`<${tag}(?: [^>]*)?>([^<]*)<`))?.[1].replaceAll("&amp;", "&");
  return { field, licence: field("license") ?? linkedLicences[name] ?? field("licenseUrl") };
}

function readDebianNotice(name, original) {
  const notice = `/usr/share/doc/${original}/copyright`;
  return existsSync(notice)
    ? read(notice)
    : fail(`${name} needs the notice of its original in ${notice}: apt install ${original}`);
}

// ParquetSharp has the version of the Arrow inside it. The folder arrow-N has unchanged copies of that Arrow's files.
function readArrowText(version, file) {
  const copy = fileURLToPath(new URL(`arrow-${version.split(".")[0]}/${file}`, import.meta.url));
  return existsSync(copy)
    ? read(copy)
    : fail(`ParquetSharp ${version} needs ${copy}: take it from share/doc/arrow of conda-forge's libarrow`);
}

function* textsOfParquet(version, mitTerms) {
  const contains = "Its native library contains";
  yield `${contains} Apache Arrow and Apache Thrift, developed at The Apache Software Foundation, under the Apache `
    + "License 2.0.";
  for (const file of ["NOTICE.txt", "LICENSE.txt"]) {
    yield `This is Apache Arrow's ${file}:\n\n${readArrowText(version, file)}`;
  }

  yield `${contains} Brotli (Copyright the Brotli Authors), mimalloc (Copyright Microsoft Corporation, Daan Leijen) `
    + `and RapidJSON (Copyright THL A29 Limited, a Tencent company, and Milo Yip), under these terms:\n\n${mitTerms}`;
  yield `${contains} Snappy (Copyright Google Inc.), double-conversion (Copyright the V8 project authors) and xsimd `
    + "(Copyright Johan Mabille, Sylvain Corlay, Wolf Vollprecht, Martin Renou, QuantStack, Serge Guelton and its "
    + "other authors), under these terms, with those holders for the University:\n\n"
    + read("/usr/share/common-licenses/BSD");
  for (const original of compiledIntoParquet) {
    yield `${contains} what Debian has as ${original}:\n\n${readDebianNotice("ParquetSharp", original)}`;
  }
}

function* textsOf({ name, version, folder }, mitTerms) {
  const { field, licence } = readManifest({ name, folder });
  const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice|third-?party-?notices)/i.test(file));
  if (!files.some((file) => /^licen/i.test(file))) {
    const holder = field("copyright") ?? field("authors");
    if (licence === "MIT") {
      yield `MIT License\n\n${/^(copyright|©)/i.test(holder) ? "" : "Copyright (c) "}${holder}\n\n${mitTerms}`;
    } else if (licence === "BSD-3-Clause") {
      yield `${holder}, under these terms, with those holders for the University:\n\n`
        + read("/usr/share/common-licenses/BSD");
    } else if (licence === "Apache-2.0" || licence === "CC0-1.0") {
      yield `By ${field("authors")}. ${holder}\n\n${read("/usr/share/common-licenses", licence)}`;
    } else {
      fail(`${name} has no licence file, and its licence is ${licence}: add what that asks for to this script`);
    }
  }

  yield* files.sort().map((file) => read(folder, file));
  if (name in originals) {
    const notice = readDebianNotice(name, originals[name]);
    yield `This is a translation of Debian's ${originals[name]}, whose notice is:\n\n${notice}`;
  }

  if (name === "Apache.Arrow") {
    yield `Apache Arrow for .NET was developed at The Apache Software Foundation. ${field("copyright")}`;
  } else if (name === "ParquetSharp") {
    yield* textsOfParquet(version, mitTerms);
  }
}

function printNotices(packages, pageLicences) {
  // Many packages have the same text, which is printed once.
  const owners = new Map();
  const mitTerms = readMitTerms();
  for (const shipped of packages) {
    for (const text of textsOf(shipped, mitTerms)) {
      owners.set(text, [...(owners.get(text) ?? []), `${shipped.name} ${shipped.version}`]);
    }
  }

  owners.set(pageLicences, ["The web console's page"]);

  const rule = "=".repeat(80);
  console.log("FastLog is shipped with the following software of others.");
  for (const [text, names] of owners) {
    console.log(`\n${rule}\n${names.join("\n")}\n${rule}\n\n${text}`);
  }
}

function printComponents(packages, pageLicences, ownVersion) {
  const library = (registry, name, version, licence) => ({
    type: "library",
    name,
    version,
    purl: `pkg:${registry}/${name.replace("@", "%40")}@${version}`,
    licenses: [{ license: { name: licence } }],
  });
  const components = [
    ...packages.map((shipped) => library("nuget", shipped.name, shipped.version, readManifest(shipped).licence)),
    ...[...pageLicences.matchAll(/^## (\S+) - (\S+) \((.*)\)$/gm)].map((match) => library("npm", ...match.slice(1))),
  ];
  const metadata = { component: { type: "application", name: "fastlog", version: ownVersion } };
  console.log(JSON.stringify({ bomFormat: "CycloneDX", specVersion: "1.5", metadata, components }, null, 2));
}

const [file, option, ownVersion] = process.argv.slice(2);
const packages = [...shippedPackages(JSON.parse(read(file ?? fail("the deps.json file is missing"))))];
const pageLicences = read(artifacts, "console-page/licenses.txt");
if (option === "--components") {
  printComponents(packages, pageLicences, ownVersion);
} else {
  printNotices(packages, pageLicences);
}
