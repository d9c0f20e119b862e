using FastLog.Configs;

namespace FastLog.Iceberg.Files;

/// <summary>Translates between the locations that query engines understand and the URLs of FastLog's stores. Engines
/// take a location literally, so nothing in it is percent-encoded.</summary>
internal static class FileLocation
{
    /// <summary>The location of a <see cref="StoreUrl"/>, without a final slash.</summary>
    public static string Of(string storeUrl, Uri? azureEndpoint = null) => (StoreUrl.Parse(storeUrl) switch
    {
        StoreUrl.Folder folder => $"file://{folder.Root}",
        StoreUrl.Container blobs => $"abfss://{blobs.Name}@{AzureHost(blobs.Account, azureEndpoint)}/{blobs.Prefix}",
        _ => storeUrl,
    }).TrimEnd('/');

    public static bool IsLocal(string location) =>
        location.StartsWith("file:/", StringComparison.Ordinal) || location.StartsWith('/');

    /// <summary>Whether a location lies below a folder, on a path that cannot lead out of it.</summary>
    public static bool IsInside(string location, string folder) => PathBelow(folder, location) is not null;

    /// <summary>The URL of the store that holds a location, and its name there. Of this machine's files, only those in
    /// the warehouse can be reached, whatever a catalog says.</summary>
    /// <exception cref="IOException">No store holds it.</exception>
    public static (string StoreUrl, string Name) Resolve(string location, string? warehouseUrl)
    {
        if (IsLocal(location))
        {
            // Catalogs write no scheme, or one with one or three slashes.
            var path = location[location.IndexOf('/', StringComparison.Ordinal)..].TrimStart('/');
            return warehouseUrl is not null && PathBelow(Of(warehouseUrl), $"file:///{path}") is { } below
                ? (warehouseUrl, below)
                : throw new IOException(
                    $"{location} is outside the warehouse. Set {IcebergConfig.WarehouseKey} to a directory above it.");
        }

        return location.Split('/', 4) switch
        {
            ["s3:" or "s3a:" or "s3n:", "", var bucket, var name] when IsPlain(name) => ($"s3://{bucket}", name),
            ["abfs:" or "abfss:" or "wasb:" or "wasbs:", "", var authority, var name]
                when IsPlain(name) && authority.Split('@') is [var container, var host] =>
                ($"azure://{host.Split('.')[0]}/{container}", name),
            _ => throw new IOException($"{location} is not a plain path in S3, Azure Blob Storage or a directory."),
        };
    }

    // Engines connect to this host, so it must be in the account's cloud. An emulator or a proxy shows no cloud.
    private static string AzureHost(string account, Uri? endpoint) =>
        endpoint?.Host.Replace(".privatelink.", ".", StringComparison.Ordinal).Split(".blob.") is [var first, var cloud]
        && first.Split('.')[0] == account
            ? $"{first}.dfs.{cloud}"
            : $"{account}.dfs.core.windows.net";

    private static string? PathBelow(string folder, string location)
    {
        var prefix = folder.TrimEnd('/') + '/';
        var path = location.StartsWith(prefix, StringComparison.Ordinal) ? location[prefix.Length..] : "";
        return IsPlain(path) ? path : null;
    }

    private static bool IsPlain(string path) =>
        !path.Any(c => char.IsControl(c) || c == '\\') && !path.Split('/').Any(part => part is "" or "." or "..");
}
