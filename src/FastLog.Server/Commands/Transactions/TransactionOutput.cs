using FastLog.Client;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Transactions;

/// <summary>Prints transactions: tables for people, JSON for programs.</summary>
internal static class TransactionOutput
{
    public static void List(
        IReadOnlyList<TransactionListing> transactions, bool isJson, TextWriter? writer = null) => CommandOutput.Write(
        transactions,
        isJson,
        static (listed, to) =>
        {
            var table = new TextTable().Text("TRANSACTIONAL ID").Number("COORDINATOR").Number("PRODUCER").Text("STATE");
            foreach (var item in listed)
            {
                table.Row(item.TransactionalId, item.CoordinatorId, item.ProducerId, item.State);
            }

            table.WriteTo(to);
        },
        writer);

    public static void Describe(
        TransactionDescription transaction, DateTimeOffset now, bool isJson, TextWriter? writer = null) =>
        CommandOutput.Write(
            new TransactionDocument(
                transaction.TransactionalId,
                transaction.State,
                transaction.CoordinatorId < 0 ? null : transaction.CoordinatorId,
                transaction.ProducerId,
                transaction.ProducerEpoch,
                transaction.TimeoutMs,
                transaction.StartMs,
                transaction.StartMs is { } startMs ? Math.Max(0, now.ToUnixTimeMilliseconds() - startMs) : null,
                transaction.Partitions),
            isJson,
            static (document, to) =>
            {
                to.WriteLine($"Transactional id {ShownText.Of(document.TransactionalId)}   state {document.State}"
                    + $"   coordinator {(document.CoordinatorId is { } id ? id : "-")}   producer {document.ProducerId}"
                    + $"   epoch {document.ProducerEpoch}   timeout {Age.Show(document.TimeoutMs)}"
                    + $"   open for {(document.OpenForMs is { } ms ? Age.Show(ms) : "-")}");
                var table = new TextTable().Text("TOPIC").Number("PARTITION");
                foreach (var partition in document.Partitions)
                {
                    table.Row(partition.Topic, partition.Partition);
                }

                table.WriteTo(to, indent: "  ");
            },
            writer);

    public static void Hanging(
        IReadOnlyList<HangingTransaction> transactions, bool isJson, TextWriter? writer = null) => CommandOutput.Write(
        transactions,
        isJson,
        static (found, to) =>
        {
            var table = new TextTable().Text("TOPIC").Number("PARTITION").Number("START OFFSET").Number("PRODUCER")
                .Number("EPOCH").Number("COORDINATOR EPOCH").Text("LAST WRITE");
            foreach (var item in found)
            {
                table.Row(
                    item.Topic,
                    item.Partition,
                    item.StartOffset,
                    item.ProducerId,
                    item.ProducerEpoch,
                    item.CoordinatorEpoch,
                    $"{Age.Show(item.AgeMs)} ago");
            }

            table.WriteTo(to);
        },
        writer);

    internal sealed record TransactionDocument(
        string TransactionalId,
        string State,
        int? CoordinatorId,
        long ProducerId,
        int ProducerEpoch,
        int TimeoutMs,
        long? StartMs,
        long? OpenForMs,
        IReadOnlyList<TopicAndPartition> Partitions);
}
