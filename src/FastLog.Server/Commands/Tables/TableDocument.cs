using FastLog.Iceberg.Format;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Status;

namespace FastLog.Server.Commands.Tables;

/// <summary>What <c>table list</c> and <c>table describe</c> print. Its properties are the keys of the JSON.</summary>
internal sealed class TableDocument(TableReport report)
{
    public string Name => report.Definition.Name;

    public string Topic => report.Definition.Topic;

    public ValueMode Values => report.Definition.Values;

    public string? ValueSchema => report.Definition.ValueSchema?.ToString();

    public ValueMode Keys => report.Definition.Keys;

    public string? KeySchema => report.Definition.KeySchema?.ToString();

    public TimeGrain PartitionBy => report.Definition.Partitioning;

    public int CommitIntervalMs => report.Definition.CommitIntervalMs;

    public TableState State => report.State;

    public long? Lag => report.Lag;

    public long Rows => report.Rows;

    public long Rejected => report.Rejected;

    public string RejectedTable => report.Definition.RejectedName;

    public long? LastCommitMs => report.LastCommitMs;

    public string? Location => report.Location;

    public string? Error => report.Error;

    public IReadOnlyList<string> Writers => report.Writers;

    public IReadOnlyList<TableGap> Gaps => report.Gaps;

    public IReadOnlyList<string> Misfits => report.Misfits;

    public IReadOnlyList<string> Problems => report.Problems;
}
