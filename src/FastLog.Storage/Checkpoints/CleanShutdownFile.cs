using System.Globalization;
using System.Text.Json;

namespace FastLog.Storage;

/// <summary>.kafka_cleanshutdown: everything in the directory was synced and closed; holds the broker's last epoch.</summary>
public sealed class CleanShutdownFile(IFileSystem files, string directory)
    : SideFile<long>(files, Path.Combine(directory, Name))
{
    public const string Name = ".kafka_cleanshutdown";

    protected override long Empty => -1;

    protected override long Parse(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            return document.RootElement.ValueKind == JsonValueKind.Object
                && document.RootElement.TryGetProperty("brokerEpoch", out var epoch)
                && epoch.TryGetInt64(out var value) ? value : Empty;
        }
        catch (JsonException)
        {
            // An older file is empty.
            return Empty;
        }
    }

    protected override string Format(long content) =>
        string.Create(CultureInfo.InvariantCulture, $"{{\"version\":0,\"brokerEpoch\":{content}}}");
}
