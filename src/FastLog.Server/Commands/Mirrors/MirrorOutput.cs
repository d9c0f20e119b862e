using System.Text.Json;
using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Mirrors;

/// <summary>What <c>mirror describe</c> prints.</summary>
internal sealed record MirrorDocument : MirrorStatus
{
    public MirrorDocument(MirrorDescription mirror, List<MirroredTopic> topics)
        : base(Of(mirror))
    {
        (Source, SourceClusterId, SourceConfig) = (mirror.BootstrapServers, mirror.SourceClusterId, mirror.Properties);
        (Throttle, Settings) = (mirror.BytesPerSecond, MirrorSettings.In(mirror.Notes));
        Comparisons = mirror.Comparisons;
        Topics = topics.ConvertAll(topic => Of(topic.Name, topic.Partitions));
        Offsets = [.. topics.SelectMany(topic => topic.Partitions).Select(one => new PartitionRow(
            one.Partition.Topic,
            one.Partition.Partition,
            one.State,
            one.EndOffset,
            one.SourceEndOffset,
            one.SwitchOffset,
            one.Problem))];
    }

    public string Source { get; }

    public string SourceClusterId { get; }

    public IReadOnlyDictionary<string, string?> SourceConfig { get; }

    public long Throttle { get; }

    public MirrorSettings Settings { get; }

    public IReadOnlyList<MirrorComparison> Comparisons { get; }

    public List<MirrorStatus> Topics { get; }

    public List<PartitionRow> Offsets { get; }

    internal sealed record PartitionRow(
        string Topic, int Partition, MirrorState State, long? End, long? SourceEnd, long? SwitchedAt, string? Problem);
}

/// <summary>Mirrors for people.</summary>
internal static class MirrorOutput
{
    public static string Word(MirrorState state) => JsonNamingPolicy.CamelCase.ConvertName(state.ToString());

    /// <summary>The state, the lag and the age of the comparison in a few words.</summary>
    public static string Sentence(MirrorStatus status) => status switch
    {
        { LagRecords: { } records, LagMs: { } ms } =>
            $"{Word(status.State)}, {records} record(s) and {Age.Show(ms)} behind",
        { State: MirrorState.Switching or MirrorState.Switched } => Word(status.State),
        { Partitions: 0 } => $"{Word(status.State)}, no topics",
        _ => $"{Word(status.State)}, lag unknown",
    } + (status.ComparedMs is { } ageMs ? $", compared {Age.Show(ageMs)} ago" : "");

    public static void WriteTable(string header, IEnumerable<MirrorStatus> rows, TextWriter writer)
    {
        var table = new TextTable().Text(header).Text("STATE").Number("PARTITIONS").Number("LAG").Number("BEHIND")
            .Number("PROBLEMS");
        foreach (var (name, state, partitions, lagRecords, lagMs, problems) in rows)
        {
            table.Row(name, Word(state), partitions, lagRecords, Age.Show(lagMs ?? -1), problems.Count);
        }

        table.WriteTo(writer);
    }

    public static void Write(MirrorDocument mirror, bool showsPartitions, TextWriter writer)
    {
        var settings = mirror.Settings;
        Line("mirror", $"{mirror.Name}: {Sentence(mirror)}");
        Line("source", $"{mirror.Source}, cluster {mirror.SourceClusterId}");
        Line("security", string.Join(' ', mirror.SourceConfig.Select(one => $"{one.Key}={one.Value ?? "[hidden]"}")));
        Line("topics", settings.Topics);
        Line("exclude", settings.Exclude);
        Line("syncs", $"topics{(settings.TopicConfigs ? ", configs" : "")}{(settings.Groups ? ", groups" : "")}"
            + $"{(settings.Acls ? ", ACLs" : "")}, every {Age.Show(settings.SyncIntervalMs)}");
        Line("configs", string.Join(' ', settings.Configs.Select(config => $"{config.Key}={config.Value}")));
        Line("throttle", mirror.Throttle > 0 ? $"{ByteSize.Show(mirror.Throttle)}/s to each broker" : "");
        writer.WriteLine();
        WriteTable("TOPIC", mirror.Topics, writer);
        if (showsPartitions)
        {
            var table = new TextTable().Text("TOPIC").Number("PARTITION").Text("STATE").Number("END")
                .Number("SOURCE END").Number("SWITCHED AT").Text("PROBLEM");
            mirror.Offsets.ForEach(row => table.Row(
                row.Topic, row.Partition, Word(row.State), row.End, row.SourceEnd, row.SwitchedAt, row.Problem));
            writer.WriteLine();
            table.WriteTo(writer);
        }

        WriteWarnings(mirror.Problems.Concat(mirror.Notices), writer);

        void Line(string name, string text)
        {
            if (text.Length > 0)
            {
                writer.WriteLine($"{name,-8}  {ShownText.Of(text)}");
            }
        }
    }

    public static void WriteWarnings(IEnumerable<string> warnings, TextWriter writer)
    {
        foreach (var warning in warnings)
        {
            writer.WriteLine($"{Colours.Paint("warning:", Colour.Yellow, writer)} {ShownText.Of(warning)}");
        }
    }
}
