"""The engines that read the tables."""
import base64
import datetime
import functools
import pathlib
import re
import subprocess

import pyarrow
from pyiceberg.catalog.rest import RestCatalog
from pyiceberg.expressions import EqualTo, Or

NAMESPACE = "fastlog"


def comparable(value, adapt=lambda value: value):
    """Makes an absent field equal to null, NaN equal to itself, and maps (lists of pairs) equal in any order."""
    match value:
        case dict():
            fields = {name: comparable(field, adapt) for name, field in value.items()}
            value = {name: field for name, field in fields.items() if field is not None}
        case list([tuple(), *_]):
            value = sorted((adapt(key), comparable(item, adapt)) for key, item in value)
        case list():
            value = [comparable(item, adapt) for item in value]
    return adapt(value) if value == value else "NaN"


class PyIceberg:
    # It raises an error at the four-byte bounds that the format leaves in place when an int or a float is widened.
    unfilterable = {"quantity", "ratio"}

    def __init__(self, properties):
        self.catalog = RestCatalog("lake", **properties)
        self.table = functools.cache(lambda name: self.catalog.load_table((NAMESPACE, name)))

    @staticmethod
    def comparable(row):
        """PyIceberg rebuilds lists and maps of structs, and makes null ones empty. Other lists stay null."""
        return comparable({"lines": [], "stock": []} | row)

    def tables(self):
        return {name for _, name in self.catalog.list_tables(NAMESPACE)}

    def rows(self, table):
        return self.table(table).scan().to_arrow().to_pylist()

    def places(self, table, column, values):
        wanted = Or(*(EqualTo(column, value) for value in values))
        return self.table(table).scan(wanted, ("kafka_partition", "kafka_offset")).to_arrow().to_pylist()

    def files_read(self, table, condition):
        return len(self.table(table).scan(condition).plan_files())


class ClickHouse:
    unfilterable = set()

    def __init__(self, properties):
        arguments = [properties["uri"]]
        settings = "catalog_type = 'rest', warehouse = 'warehouse', vended_credentials = false"
        if "s3.endpoint" in properties:
            arguments += [properties["s3.access-key-id"], properties["s3.secret-access-key"]]
            settings += f", storage_endpoint = '{properties['s3.endpoint']}'"
        if "auth" in properties:
            login = "{username}:{password}".format_map(properties["auth"]["basic"])
            settings += f", auth_header = 'Authorization: Basic {base64.b64encode(login.encode()).decode()}'"
        script = pathlib.Path(__file__).with_name("clickhouse.js")
        self.session = subprocess.Popen(["node", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.query("SET allow_experimental_database_iceberg = 1, output_format_arrow_string_as_string = 0")
        self.query(f"CREATE DATABASE lake ENGINE = DataLakeCatalog({str(arguments)[1:-1]}) SETTINGS {settings}")

    @staticmethod
    def comparable(row):
        """ClickHouse has one type for text and bytes, and returns a null struct, list or map as an empty one."""
        return comparable(row, lambda one: one.encode() if isinstance(one, str) else None if one in ([], {}) else one)

    def tables(self):
        return {row["name"].decode().removeprefix(f"{NAMESPACE}.") for row in self.query("SHOW TABLES FROM lake")}

    def rows(self, table, columns="*", condition="true"):
        return self.query(f"SELECT {columns} FROM lake.`{NAMESPACE}.{table}` WHERE {condition}")

    def places(self, table, column, values):
        def literal(value):
            return f"'{value.timestamp():.3f}'" if isinstance(value, datetime.datetime) else f"'{value}'"

        # It does not find the subcolumn a.b in files of an older schema, so it must read the struct.
        column = re.sub(r"(.*)\.(.*)", r"materialize(\1).\2", column)
        condition = " OR ".join(f"{column} = {literal(value)}" for value in values)
        return self.rows(table, "kafka_partition, kafka_offset", condition)

    def files_read(self, table, condition):
        opened = "SELECT sum(value) AS files FROM system.events WHERE event = 'EngineFileLikeReadFiles'"
        before = self.query(opened)[0]["files"]
        self.rows(table, condition=condition)
        return self.query(opened)[0]["files"] - before

    def query(self, sql):
        print(sql, file=self.session.stdin, flush=True)
        line = self.session.stdout.readline()
        assert line, f"ClickHouse failed at: {sql}"
        result = base64.b64decode(line)
        return pyarrow.ipc.open_file(result).read_all().to_pylist() if result else []
