using FastLog.Configs;

namespace FastLog.Iceberg.Catalogs;

/// <summary>What a catalog demands beyond Iceberg's rules.</summary>
/// <param name="MetadataBytesMax">A table with more metadata can be neither read nor written.</param>
/// <param name="IsLowerCase">Whether a capital letter in a column's name hides its table from engines.</param>
internal sealed record CatalogLimits(long MetadataBytesMax = RestConnection.AnswerBytesMax, bool IsLowerCase = false)
{
    private const long Megabyte = 1_000_000;
    private const int NearPercent = 60;
    private const int PressingPercent = 80;

    // Athena and others reach S3 Tables through Glue, so Glue's limit counts for both.
    private const long GlueBytesMax = 20 * Megabyte;

    public static CatalogLimits Of(RestCatalogConfig catalog) => catalog.SigV4Service switch
    {
        "s3tables" => new(GlueBytesMax, IsLowerCase: true),
        "glue" => new(GlueBytesMax, catalog.Warehouse?.Contains("s3tablescatalog", StringComparison.Ordinal) == true),
        _ => new(),
    };

    public bool IsNear(long metadataBytes) => metadataBytes * 100 >= MetadataBytesMax * NearPercent;

    public bool IsPressing(long metadataBytes) => metadataBytes * 100 >= MetadataBytesMax * PressingPercent;

    public string? WarningAt(long metadataBytes) => IsNear(metadataBytes)
        ? $"its metadata, or that of its rejected records, is over {NearPercent}% of the catalog's limit of "
            + $"{MetadataBytesMax / Megabyte} MB: expire snapshots sooner, or commit less often"
        : null;
}
