"""Trino as an engine for the comparisons of the interop tests."""
import base64
import datetime
import decimal
import struct

import httpx

import engines

SCALARS = {
    "varbinary": base64.b64decode, "decimal": decimal.Decimal, "double": float, "date": datetime.date.fromisoformat,
    "real": lambda number: struct.unpack("f", struct.pack("f", float(number)))[0],
    "timestamp with time zone": lambda text: datetime.datetime.fromisoformat(text.replace(" UTC", "Z")),
}


def command(installed, folder, port, catalog_url, login):
    """Configures a server in the folder, and returns what starts it there."""
    home = next(installed.glob("**/plugin/iceberg")).parents[1]
    (folder / "etc/catalog").mkdir(parents=True)
    (folder / "plugin").mkdir()
    (folder / "plugin/iceberg").symlink_to(home / "plugin/iceberg")
    (folder / "etc/config.properties").write_text("\n".join([
        "coordinator=true", "node-scheduler.include-coordinator=true", "node.environment=check",
        "node.bind-ip=127.0.0.1", "node.internal-address=127.0.0.1", f"http-server.http.port={port}",
        f"discovery.uri=http://127.0.0.1:{port}", f"plugin.dir={folder}/plugin"]))
    (folder / "etc/catalog/lake.properties").write_text("\n".join([
        "connector.name=iceberg", "iceberg.catalog.type=rest", f"iceberg.rest-catalog.uri={catalog_url}",
        "iceberg.rest-catalog.security=OAUTH2", f"iceberg.rest-catalog.oauth2.credential={login}"]))
    return [
        installed / "bin/java", "-cp", f"{home}/lib/*", "-Xmx2G", "-XX:TieredStopAtLevel=1",
        "-XX:ReservedCodeCacheSize=256M", "-Djdk.attach.allowAttachSelf=true", "-Dconfig=etc/config.properties",
        "io.trino.server.TrinoServer"]


def decoded(value, type):
    inner = [argument["value"] for argument in type["arguments"]]
    match type["rawType"]:
        case _ if value is None:
            return None
        case "row":
            return {part["fieldName"]["name"]: decoded(one, part["typeSignature"]) for one, part in zip(value, inner)}
        case "array":
            return [decoded(one, inner[0]) for one in value]
        case "map":
            return [(key, decoded(one, inner[1])) for key, one in value.items()]
    return SCALARS.get(type["rawType"], lambda same: same)(value)


def literal(value):
    if isinstance(value, datetime.datetime):
        return f"TIMESTAMP '{value:%F %T.%f} UTC'"
    types = {datetime.date: "DATE", decimal.Decimal: "DECIMAL", float: "DOUBLE", int: "BIGINT", str: "VARCHAR"}
    return f"{types[type(value)]} '{value}'"


class Trino:
    comparable = staticmethod(engines.comparable)

    def __init__(self, port):
        self.http = httpx.Client(base_url=f"http://127.0.0.1:{port}", timeout=60, trust_env=False, headers={
            "X-Trino-User": "check", "X-Trino-Catalog": "lake", "X-Trino-Schema": engines.NAMESPACE,
            "X-Trino-Client-Capabilities": "PARAMETRIC_DATETIME"})

    def is_ready(self):
        answer = self.http.get("/v1/info")
        return answer.is_success and not answer.json()["starting"]

    def rows(self, table):
        return self.query(f'SELECT * FROM "{table}"')

    def places(self, table, column, values):
        wanted = ", ".join(map(literal, values))
        return self.query(f'SELECT kafka_partition, kafka_offset FROM "{table}" WHERE {column} IN ({wanted})')

    def query(self, sql):
        rows, page = [], self.http.post("/v1/statement", content=sql).json()
        while True:
            assert "error" not in page, f"{sql}: {page['error']['message']}"
            rows += [
                {column["name"]: decoded(one, column["typeSignature"]) for one, column in zip(row, page["columns"])}
                for row in page.get("data", [])]
            if "nextUri" not in page:
                return rows
            page = self.http.get(page["nextUri"]).json()
