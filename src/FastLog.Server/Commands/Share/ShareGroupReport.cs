using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Share;

/// <summary>What <c>fastlog share describe</c> prints. Its properties are the keys of the JSON.</summary>
internal sealed record ShareGroupReport(
    string GroupId,
    string State,
    int Epoch,
    long? Lag,
    IReadOnlyList<ShareGroupReport.Member> Members,
    IReadOnlyList<ShareGroupReport.Progress> Partitions)
{
    /// <summary>Whether the lag leaves out a partition, such as one that no worker has begun.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LagIsPartial => Lag is not null && Partitions.Any(item => item.Lag is null);

    public static async Task<ShareGroupReport> ReadAsync(
        AdminClient admin, string groupId, CancellationToken cancellationToken)
    {
        var group = await admin.DescribeShareGroupAsync(groupId, cancellationToken).ConfigureAwait(false);
        var offsets = await admin.ListSharePartitionsAsync(groupId, cancellationToken).ConfigureAwait(false);
        var assigned = group.Members.SelectMany(member => member.Assignment).CountBy(item => item).ToDictionary();
        var partitions = offsets.Keys.Union(assigned.Keys)
            .OrderBy(item => item.Topic, StringComparer.Ordinal).ThenBy(item => item.Partition)
            .Select(item => new Progress(
                item.Topic,
                item.Partition,
                offsets.GetValueOrDefault(item) is { StartOffset: >= 0 and var start } ? start : null,
                offsets.GetValueOrDefault(item)?.Lag,
                assigned.GetValueOrDefault(item)))
            .ToList();
        return new ShareGroupReport(
            group.GroupId,
            group.State,
            group.Epoch,
            partitions.Exists(item => item.Lag is not null) ? partitions.Sum(item => item.Lag) : null,
            [.. group.Members.Select(item => new Member(item.MemberId, item.ClientId, item.Host, item.Assignment))],
            partitions);
    }

    public void WriteTo(TextWriter to, bool showsMembers)
    {
        to.WriteLine($"Share group {ShownText.Of(GroupId)}   state {State}   epoch {Epoch}   members {Members.Count}"
            + $"   lag {LagText.Show(Lag, LagIsPartial)}");
        (showsMembers ? MembersTable() : PartitionsTable()).WriteTo(to, indent: "  ");
    }

    private TextTable PartitionsTable()
    {
        var table = new TextTable().Text("TOPIC").Number("PARTITION").Number("START").Number("LAG").Number("MEMBERS");
        foreach (var item in Partitions)
        {
            table.Row(item.Topic, item.Partition, item.StartOffset, item.Lag, item.MembersCount);
        }

        return table;
    }

    private TextTable MembersTable()
    {
        var table = new TextTable().Text("MEMBER").Text("CLIENT").Text("HOST").Text("ASSIGNMENT");
        foreach (var member in Members)
        {
            var topics = member.Assignment.GroupBy(item => item.Topic, item => item.Partition)
                .Select(topic => $"{topic.Key}:{string.Join(',', topic.Order())}");
            table.Row(member.MemberId, member.ClientId, member.Host, string.Join(' ', topics));
        }

        return table;
    }

    internal sealed record Member(
        string MemberId, string ClientId, string Host, IReadOnlyList<TopicAndPartition> Assignment);

    internal sealed record Progress(string Topic, int Partition, long? StartOffset, long? Lag, int MembersCount);
}
