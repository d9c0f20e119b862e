using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Operations.Groups;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary>Which part of a group is shown to people; programs get all.</summary>
internal enum GroupView
{
    /// <summary>Partitions with their lag.</summary>
    Lag,

    /// <summary>Members.</summary>
    Members,

    /// <summary>The group in one line.</summary>
    State,

    /// <summary>The last rebalances.</summary>
    Rebalances,
}

/// <summary>Prints groups: tables for people, JSON for programs.</summary>
internal static class GroupOutput
{
    public static void List(IReadOnlyList<GroupListing> groups, bool isJson, TextWriter? writer = null) => CommandOutput.Write(
        groups,
        isJson,
        static (listed, to) =>
        {
            var table = new TextTable().Text("GROUP").Text("TYPE").Text("PROTOCOL").Text("STATE");
            foreach (var group in listed)
            {
                table.Row(group.GroupId, group.Type, group.ProtocolType, group.State);
            }

            table.WriteTo(to);
        },
        writer);

    public static void ListWithLag(
        IEnumerable<SurveyedGroup> groups,
        IReadOnlyDictionary<string, GroupOutlook> outlooks,
        bool isJson,
        TextWriter? writer = null) =>
        CommandOutput.Write(
            groups.Select(one => new ListedLagDocument(
                one.Group.GroupId, one.Group.ProtocolType, one.Group.State, one.Group.Type, one.Lag, one.IsPartial,
                one.Topics, GroupStanding.Of(one).With(outlooks.GetValueOrDefault(one.Group.GroupId)))),
            isJson,
            static (listed, to) =>
            {
                var table = new TextTable()
                    .Text("GROUP").Text("TYPE").Text("PROTOCOL").Text("STATE").Number("LAG").Text("TOPICS")
                    .Number("BEHIND").Text("TREND");
                foreach (var group in listed)
                {
                    var topics = string.Join(',', group.LagByTopic.Keys.Order(StringComparer.Ordinal));
                    table.Row(
                        group.GroupId, group.Type, group.ProtocolType, group.State,
                        LagText.Show(group.Lag, group.LagIsPartial), topics,
                        Age.Show(group.Standing.BehindMs ?? -1), TrendOf(group.Standing));
                }

                table.WriteTo(to);
            },
            writer);

    public static void Describe(
        GroupReport report, GroupView view, bool isJson, TextWriter? writer = null) => CommandOutput.Write(
        ToDocument(report, report.Lag),
        isJson,
        (document, to) =>
        {
            to.WriteLine($"Group {ShownText.Of(document.GroupId)}   state {document.State}   type {document.Type}"
                + $"   assignor {Or(document.Assignor)}   epoch {(document.Epoch is { } epoch ? epoch : "-")}"
                + $"   members {document.Members.Count}   lag {LagText.Show(document.Lag, document.LagIsPartial)}"
                + $"   coordinator {(document.Coordinator is { } id ? id : "-")}");
            switch (view)
            {
                case GroupView.Lag:
                    WriteLag(document, to);
                    WriteVerdict(document, to);
                    break;
                case GroupView.Rebalances:
                    WriteRebalances(document, to);
                    break;
                case GroupView.Members when document.Type == "streams":
                    WriteTasks(document, to);
                    break;
                case GroupView.Members:
                    WriteMembers(document, to);
                    break;
            }
        },
        writer);

    public static void Reset(GroupReset reset, bool isJson, TextWriter? writer = null) => CommandOutput.Write(
        reset,
        isJson,
        static (plan, to) =>
        {
            var table = new TextTable().Text("TOPIC").Number("PARTITION").Number("CURRENT").Number("NEW").Text("NOTE");
            foreach (var partition in plan.Partitions)
            {
                table.Row(partition.Topic, partition.Partition, partition.CurrentOffset, partition.NewOffset, partition.Note);
            }

            table.WriteTo(to);
            if (plan.Time is { } time)
            {
                to.WriteLine($"each new offset is that of the first record at or after {time}");
            }

            to.WriteLine(plan.Executed
                ? $"reset {Plural.Partitions(plan.Partitions.Count)} of group {ShownText.Of(plan.GroupId)}"
                : plan.MembersCount == 0 ? Preview.Ending
                : $"nothing was changed: stop the group's members ({plan.MembersCount}), then add --execute to do it");
        },
        writer);

    private static void WriteLag(GroupDocument document, TextWriter to)
    {
        var table = new TextTable().Text("TOPIC").Number("PARTITION").Number("CURRENT").Number("END").Number("LAG")
            .Text("MEMBER").Text("CLIENT").Text("HOST").Number("BEHIND");
        foreach (var item in document.Partitions)
        {
            table.Row(
                item.Topic, item.Partition, item.CurrentOffset, item.EndOffset, item.Lag, item.MemberId, item.ClientId,
                item.Host, Age.Show(item.BehindMs ?? -1));
        }

        table.WriteTo(to, indent: "  ");
    }

    private static string TrendOf(GroupStanding standing) => standing.Label
        + (standing.Detail is { } detail ? $", {detail}" : "")
        + (standing.Forecast is { } forecast ? $", {forecast}" : "")
        + (standing.Outlook.KeepsRebalancing ? ", keeps rebalancing" : "");

    private static void WriteVerdict(GroupDocument document, TextWriter to)
    {
        // Records with timestamps in the future are unread and have no age.
        if (document.Standing is { BehindMs: { } behindMs } standing && (behindMs > 0 || document.Lag > 0))
        {
            to.WriteLine($"The oldest unread record is {Age.Show(behindMs)} old: {TrendOf(standing)}.");
        }
        else if (document is { Lag: null or 0, Standing: { Uncommitted: > 0 } waiting })
        {
            to.WriteLine($"Trend: {TrendOf(waiting)}.");
        }

        foreach (var (reason, advice) in document.Findings)
        {
            to.WriteLine(ShownText.Of(reason));
            to.WriteLine($"  {ShownText.Of(advice)}");
        }
    }

    private static void WriteRebalances(GroupDocument document, TextWriter to)
    {
        var table = new TextTable().Text("TIME").Text("MEMBER").Text("REASON");
        foreach (var one in document.Rebalances)
        {
            table.Row(
                $"{DateTimeOffset.FromUnixTimeMilliseconds(one.AtMs):u}", one.MemberId, GroupReport.ReasonFor(one));
        }

        table.WriteTo(to, indent: "  ");
    }

    private static void WriteMembers(GroupDocument document, TextWriter to)
    {
        var table = new TextTable().Text("MEMBER").Text("INSTANCE").Text("CLIENT").Text("HOST").Number("EPOCH")
            .Number("PARTITIONS").Text("ASSIGNMENT");
        foreach (var member in document.Members)
        {
            var assignment = string.Join(' ', member.Assignment.GroupBy(item => item.Topic)
                .Select(topic => $"{topic.Key}:{string.Join(',', topic.Select(item => item.Partition).Order())}"));
            table.Row(
                member.MemberId, member.InstanceId, member.ClientId, member.Host, member.Epoch, member.Assignment.Count, assignment);
        }

        table.WriteTo(to, indent: "  ");
    }

    private static void WriteTasks(GroupDocument document, TextWriter to)
    {
        var table = new TextTable().Text("MEMBER").Text("PROCESS").Text("CLIENT").Text("HOST").Text("ENDPOINT")
            .Number("EPOCH").Text("ACTIVE").Text("STANDBY");
        foreach (var member in document.Members)
        {
            var (process, endpoint, active, standby) = member.Streams!;
            table.Row(
                member.MemberId, process, member.ClientId, member.Host, endpoint, member.Epoch,
                string.Join(',', active), string.Join(',', standby));
        }

        table.WriteTo(to, indent: "  ");
    }

    private static string Or(string text) => text.Length == 0 ? "-" : ShownText.Of(text);

    private static GroupDocument ToDocument(GroupReport report, GroupLag lag) => new(
        lag.Group.GroupId,
        lag.Group.State,
        lag.Group.Type,
        lag.Group.ProtocolType,
        lag.Group.Assignor,
        Known(lag.Group.Epoch),
        Known(lag.Group.AssignmentEpoch),
        lag.Total,
        lag.IsPartial,
        [.. lag.Group.Members.Select(member => new MemberDocument(
            member.MemberId,
            member.InstanceId,
            member.ClientId,
            member.Host,
            Known(member.Epoch),
            member.Assignment,
            member.TargetAssignment,
            member.Streams))],
        [.. lag.Partitions.Select(item => new LagDocument(
            item.Partition.Topic,
            item.Partition.Partition,
            item.Committed,
            item.End,
            item.Lag,
            item.Owner?.MemberId,
            item.Owner?.ClientId,
            item.Owner?.Host,
            item.BehindMs,
            item.Uncommitted))],
        report.CoordinatorId,
        report.Standing,
        [.. report.Findings.Select(finding => new FindingDocument(finding.Reason, finding.Advice))],
        report.Rebalances);

    private static int? Known(int epoch) => epoch < 0 ? null : epoch;

    internal sealed record ListedLagDocument(
        string GroupId,
        string ProtocolType,
        string State,
        string Type,
        long? Lag,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool LagIsPartial,
        IReadOnlyDictionary<string, long?> LagByTopic,
        GroupStanding Standing);

    internal sealed record GroupDocument(
        string GroupId,
        string State,
        string Type,
        string ProtocolType,
        string Assignor,
        int? Epoch,
        int? AssignmentEpoch,
        long? Lag,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool LagIsPartial,
        IReadOnlyList<MemberDocument> Members,
        IReadOnlyList<LagDocument> Partitions,
        int? Coordinator,
        GroupStanding Standing,
        IReadOnlyList<FindingDocument> Findings,
        IReadOnlyList<GroupRebalance> Rebalances);

    internal sealed record FindingDocument(string Reason, string Advice);

    internal sealed record MemberDocument(
        string MemberId,
        string? InstanceId,
        string ClientId,
        string Host,
        int? Epoch,
        IReadOnlyList<TopicAndPartition> Assignment,
        IReadOnlyList<TopicAndPartition> TargetAssignment,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] StreamsMemberDescription? Streams);

    internal sealed record LagDocument(
        string Topic,
        int Partition,
        long? CurrentOffset,
        long? EndOffset,
        long? Lag,
        string? MemberId,
        string? ClientId,
        string? Host,
        long? BehindMs,
        long? Uncommitted);
}
