using System.Globalization;
using FastLog.Operations.Moves;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Moves;

/// <summary>Prints partitions that are to move, or move: tables for people, JSON for programs.</summary>
internal static class MovesOutput
{
    private const string Nothing = "no partition has to move";

    /// <summary>Prints moves, and what they make of the brokers.</summary>
    public static void Write(
        Reassignment moves, IReadOnlyList<BrokerShare> shares, bool isJson, TextWriter? writer = null) =>
        CommandOutput.Write(
            new MovesDocument(moves.Executed, moves.Partitions, shares),
            isJson,
            (shown, to) =>
            {
                if (shown.Partitions.Count > 0)
                {
                    WriteShares(shown.Brokers, to);
                    to.WriteLine();
                }

                WritePartitions(moves, to);
            },
            writer);

    /// <summary>Prints moves for people.</summary>
    public static void WritePartitions(Reassignment moves, TextWriter writer)
    {
        if (moves.Partitions.Count == 0)
        {
            writer.WriteLine(Nothing);
            return;
        }

        var table = new TextTable().Text("TOPIC").Number("PARTITION").Text("REPLICAS").Text("NEW")
            .Number("COPY").Text("LEADER").Text("NOTE");
        foreach (var item in moves.Partitions)
        {
            table.Row(
                item.Topic,
                item.Partition,
                string.Join(',', item.Replicas),
                string.Join(',', item.NewReplicas),
                ByteSize.Show(item.CopyBytes),
                Change(item.Leader, item.NewLeader),
                item.Error);
        }

        table.WriteTo(writer);
        if (!moves.Executed)
        {
            writer.WriteLine(Preview.Ending);
        }
    }

    /// <summary>Says what has become of moves that were waited for.</summary>
    public static void WriteEnd(Reassignment moves, TextWriter? writer = null)
    {
        writer ??= Console.Out;
        var failed = moves.Partitions.Where(move => move.Error is not null).ToList();
        var done = moves.Partitions.Count - failed.Count;
        if (done > 0)
        {
            writer.WriteLine(
                done == 1 ? "1 partition was reassigned" : $"{done} partitions were reassigned");
        }

        foreach (var move in failed)
        {
            writer.WriteLine($"{move.Topic}-{move.Partition} was not reassigned: {move.Error}");
        }
    }

    private static void WriteShares(IReadOnlyList<BrokerShare> shares, TextWriter writer)
    {
        var table = new TextTable().Number("BROKER").Text("RACK").Text("REPLICAS").Text("LEADERS").Text("SIZE");
        foreach (var share in shares)
        {
            table.Row(
                share.Broker,
                share.Rack,
                Change(share.Replicas, share.NewReplicas) ?? Number(share.Replicas),
                Change(share.Leaders, share.NewLeaders) ?? Number(share.Leaders),
                share.SizeBytes == share.NewSizeBytes
                    ? ByteSize.Show(share.SizeBytes)
                    : $"{SizeOf(share.SizeBytes)} -> {SizeOf(share.NewSizeBytes)}");
        }

        table.WriteTo(writer);
    }

    private static string? Change(int before, int after) =>
        before == after ? null : $"{(before < 0 ? "none" : Number(before))} -> {Number(after)}";

    private static string SizeOf(long bytes) => ByteSize.Show(bytes) ?? "unknown";

    private static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);

    internal sealed record MovesDocument(
        bool Executed, IReadOnlyList<PartitionMove> Partitions, IReadOnlyList<BrokerShare> Brokers);
}
