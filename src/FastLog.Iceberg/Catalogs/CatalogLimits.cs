using FastLog.Configs;

namespace FastLog.Iceberg.Catalogs;

/// <summary>What a catalog demands beyond Iceberg's rules, and how writers keep to it.</summary>
/// <param name="MetadataBytesMax">A table with more can be neither read nor written; null if no limit is known.</param>
/// <param name="IsS3Tables">Whether the tables are in Amazon's S3 Tables.</param>
public sealed record CatalogLimits(long? MetadataBytesMax = null, bool IsS3Tables = false)
{
    private const long Megabyte = 1_000_000;
    private const int NearPercent = 60, PressingPercent = 80;
    private const int NearIntervalMs = 5 * 60_000, PressingIntervalMs = 30 * 60_000;

    // Beyond the limit not even the owner could expire snapshots. The rest is for commits under way, and his own.
    private const int FullPercent = 95;

    // Athena and others reach S3 Tables through Glue, so Glue's limit counts for both.
    private const long GlueBytesMax = 20 * Megabyte;

    /// <summary>Whether a capital letter in a column's name hides its table from engines.</summary>
    public bool IsLowerCase => IsS3Tables;

    /// <summary>What keeps a new table's metadata small, given that it gets a commit every few seconds.</summary>
    public Dictionary<string, string> NewTableProperties
    {
        get
        {
            Dictionary<string, string> properties = new() { ["write.metadata.delete-after-commit.enabled"] = "true" };

            // S3 Tables expires no snapshot at all of a table that has this property.
            if (!IsS3Tables)
            {
                properties["history.expire.max-snapshot-age-ms"] = $"{TimeSpan.MillisecondsPerDay}";
            }

            return properties;
        }
    }

    private string Limit => $"the catalog's limit of {MetadataBytesMax / Megabyte} MB";

    public static CatalogLimits Of(RestCatalogConfig catalog) => catalog.SigV4Service switch
    {
        "s3tables" => new(GlueBytesMax, IsS3Tables: true),
        "glue" => new(GlueBytesMax, catalog.Warehouse?.Contains("s3tablescatalog", StringComparison.Ordinal) == true),
        _ => new(),
    };

    public bool IsNear(long metadataBytes) => Reaches(metadataBytes, NearPercent);

    /// <summary>The shortest time between a writer's commits, each of which adds a snapshot.</summary>
    public int IntervalMsMinAt(long metadataBytes) =>
        Reaches(metadataBytes, PressingPercent) ? PressingIntervalMs : IsNear(metadataBytes) ? NearIntervalMs : 0;

    public string? WarningAt(long metadataBytes) => IsNear(metadataBytes)
        ? $"its metadata, or that of its rejected records, is over {NearPercent}% of {Limit}, so writers commit at "
            + $"most every {IntervalMsMinAt(metadataBytes) / TimeSpan.MillisecondsPerMinute} minutes: expire snapshots"
        : null;

    /// <exception cref="CatalogException">The table must get no further snapshot.</exception>
    public void RequireRoom(string table, long metadataBytes)
    {
        if (Reaches(metadataBytes, FullPercent))
        {
            throw new CatalogException(
                $"The metadata of table {table} is over {FullPercent}% of {Limit}. Expire some of its snapshots.");
        }
    }

    private bool Reaches(long metadataBytes, int percent) => metadataBytes * 100 >= MetadataBytesMax * percent;
}
