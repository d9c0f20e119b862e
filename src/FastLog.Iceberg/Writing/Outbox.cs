using System.Globalization;
using System.Text.Json.Nodes;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Writing;

/// <summary>
/// Files of rejected records on their way to the second table. No catalog commits two tables at once, so the commit
/// that moves past the records names their files in a property, and the second table notes the last number it took.
/// </summary>
/// <param name="Sender">The table that has the property.</param>
/// <param name="Receiver">The table that the files were written for.</param>
/// <param name="Number">The sequence number of the sender's commit, which no rollback sets back.</param>
/// <param name="Files">They lie in the receiver's folder.</param>
internal sealed record Outbox(Guid Sender, Guid Receiver, long Number, IReadOnlyList<DataFile> Files)
{
    public const string Key = "fastlog.outbox";

    public Dictionary<string, string> DeliveredProperty =>
        new() { [DeliveredKey] = Number.ToString(CultureInfo.InvariantCulture) };

    private string DeliveredKey => $"fastlog.delivered.{Sender}";

    public static Outbox? Of(TableMetadata table) =>
        table.Properties.TryGetValue(Key, out var text) && JsonNode.Parse(text) is { } json
            ? new Outbox(
                table.Uuid,
                Guid.Parse(json.Required<string>("receiver")),
                json.Required<long>("number"),
                Array.ConvertAll((json["files"] as JsonObject ?? json).Items("files"), DataFile.FromJson))
            : null;

    /// <summary>The receiver's spec that the files fit. Its owner may have chosen another since they were written.
    /// </summary>
    /// <exception cref="InvalidDataException">He has also removed this one.</exception>
    public TimePartitioning PartitioningIn(TableMetadata rejected)
    {
        var transform = TablePaths.TransformOf(Files[0].Path);
        return rejected.Partitionings.Prepend(rejected.Partitioning).FirstOrDefault(spec => spec.Transform == transform)
            ?? throw new InvalidDataException(
                "rejected records wait for a partition spec that was removed: partition the table at "
                + $"{rejected.Location} by {transform} until they are in it");
    }

    /// <summary>A user who drops the second table drops the files in its folder with it.</summary>
    public bool IsPendingFor(TableMetadata rejected) => rejected.Uuid == Receiver
        && long.Parse(rejected.Properties.GetValueOrDefault(DeliveredKey, "0"), CultureInfo.InvariantCulture) < Number;

    /// <summary>The stored form, which nests the files of any spec but 0 in an object of their own.</summary>
    public string ToJson(int specId)
    {
        var files = Files.ToJsonArray(file => file.ToJson());
        return new JsonObject
        {
            ["receiver"] = Receiver.ToString(),
            ["number"] = Number,
            ["files"] = specId == 0 ? files : new JsonObject { ["files"] = files },
        }.ToJsonString();
    }
}
