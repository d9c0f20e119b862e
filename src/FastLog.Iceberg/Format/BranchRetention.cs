using System.Text.Json.Nodes;

namespace FastLog.Iceberg.Format;

/// <summary>
/// How much of a branch's history a user wants to keep. A commit replaces the whole branch, and so must repeat this.
/// </summary>
public readonly record struct BranchRetention(int? SnapshotsMin, long? SnapshotAgeMsMax)
{
    public static BranchRetention FromJson(JsonNode? branch) =>
        new(branch?.Optional<int>("min-snapshots-to-keep"), branch?.Optional<long>("max-snapshot-age-ms"));
}
