using FastLog.Architecture.Tests.Compiled;

namespace FastLog.Architecture.Tests;

[Collection(nameof(Product))]
public sealed class WriterTests
{
    // Whoever appended to a partition's log directly would pass by the checks of its leader and its in-sync replicas.
    [Fact]
    public void Only_replication_and_the_metadata_quorum_append_to_a_log()
    {
        var writers =
            from project in Product.Projects
            from use in project.Uses
            where use.TargetType.Name == "PartitionLog" && use.Target.Name is "Append" or "TryAppendToMemory"
            select project.Name;

        Assert.Equal(
            ["FastLog.Raft", "FastLog.Replication"], writers.Except(["FastLog.Storage"]).Order(StringComparer.Ordinal));
    }
}
