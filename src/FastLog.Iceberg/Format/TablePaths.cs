using System.Globalization;
using System.Text.RegularExpressions;

namespace FastLog.Iceberg.Format;

/// <summary>
/// The names of a table's files. They look like those of other engines, but each has a UUID of version 7 that begins
/// with the time and ends like the table's own UUID. So a name alone shows how old a file is, and whether FastLog
/// wrote it for this table rather than for another one in the same folder.
/// </summary>
internal static partial class TablePaths
{
    private const int TimeDigits = 12;
    private const int TableDigits = 8;

    public static string NewDataFile(TableMetadata table, int partition, DateTimeOffset now) =>
        $"{table.Location}/data/{table.Partitioning.Transform}{partition}-{NewId(table, now)}.parquet";

    public static string NewManifest(TableMetadata table, TableSchema schema, DateTimeOffset now) =>
        $"{table.Location}/metadata/{NewId(table, now)}{ManifestEndOf(table, schema)}";

    public static string NewManifestList(TableMetadata table, long snapshotId, DateTimeOffset now) =>
        $"{table.Location}/metadata/snap-{snapshotId}-1-{NewId(table, now)}.avro";

    public static string NewMetadataFile(TableMetadata table, long version, DateTimeOffset now) =>
        $"{table.Location}/metadata/{version:D5}-{NewId(table, now)}.metadata.json";

    /// <summary>What a data file that FastLog wrote is partitioned by.</summary>
    public static string TransformOf(string dataFile) =>
        string.Concat(Path.GetFileName(dataFile).TakeWhile(char.IsAsciiLetter));

    /// <summary>The UUID in a name that FastLog made for this table; null for any other file.</summary>
    public static Guid? OwnId(TableMetadata table, string path) =>
        IdOf(path) is { } id && EndOf(id) == EndOf(table.Uuid) ? id : null;

    /// <summary>The schema of a manifest that FastLog wrote for this table's partitioning; null for any other file.
    /// </summary>
    public static TableSchema? SchemaOf(TableMetadata table, string manifest) => OwnId(table, manifest) is null
        ? null
        : table.Schemas.LastOrDefault(one => manifest.EndsWith(ManifestEndOf(table, one), StringComparison.Ordinal));

    /// <summary>The version in the name of one of this table's metadata files; null for any other file.</summary>
    public static long? VersionOf(TableMetadata table, string path) =>
        path.EndsWith(".metadata.json", StringComparison.Ordinal) && OwnId(table, path) is not null
        && long.TryParse(Path.GetFileName(path).Split('-')[0], CultureInfo.InvariantCulture, out var version)
            ? version
            : null;

    public static DateTimeOffset? CreatedAt(string path) => IdOf(path) is { } id
        ? DateTimeOffset.FromUnixTimeMilliseconds(
            long.Parse($"{id:N}".AsSpan(0, TimeDigits), NumberStyles.HexNumber, CultureInfo.InvariantCulture))
        : null;

    // The name tells schema and spec, so that only manifests which agree in both are merged.
    private static string ManifestEndOf(TableMetadata table, TableSchema schema) =>
        table.Partitioning.SpecId == 0 ? $"-m{schema.Id}.avro" : $"-m{schema.Id}s{table.Partitioning.SpecId}.avro";

    private static string NewId(TableMetadata table, DateTimeOffset now) =>
        $"{Guid.CreateVersion7(now).ToString()[..^TableDigits]}{EndOf(table.Uuid)}";

    private static string EndOf(Guid id) => id.ToString()[^TableDigits..];

    private static Guid? IdOf(string path) =>
        NameWithId().Match(path) is { Success: true } name ? Guid.Parse(name.Groups["id"].ValueSpan) : null;

    [GeneratedRegex(
        @"/(data|metadata)/[^/]*(?<id>[0-9][0-9a-f]{7}-[0-9a-f]{4}-7[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12})"
        + @"(\.parquet|(-m[0-9]+(s[0-9]+)?)?\.avro|\.metadata\.json)(\.[^/]+\.tmp)?$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex NameWithId();
}
