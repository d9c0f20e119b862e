using System.Globalization;
using FastLog.Client;
using FastLog.Records;
using FastLog.Testing;

namespace FastLog.Fuzz;

/// <summary>Valid inputs to begin with: the protocol tests' golden answers, and batches of every kind.</summary>
internal static class Seeds
{
    public static IEnumerable<byte[]> All(string goldenFolder)
    {
        foreach (var path in Directory.GetFiles(goldenFolder, "*.tsv"))
        {
            foreach (var row in File.ReadLines(path).Select(line => line.Split('\t')))
            {
                if (short.TryParse(Path.GetFileName(path).Split('-')[0], CultureInfo.InvariantCulture, out var key)
                    && row.Length >= 4 && byte.TryParse(row[0], CultureInfo.InvariantCulture, out var version))
                {
                    var answer = Convert.FromHexString(row[3]);
                    yield return [Targets.Answer, (byte)(key >> 8), (byte)key, version, .. answer];
                }
            }
        }

        foreach (var key in Protocol.ApiCatalog.All.Select(api => (short)api.Key))
        {
            yield return [Targets.Answer, (byte)(key >> 8), (byte)key, 0, .. new byte[64]];
        }

        yield return [Targets.Member, .. ConsumerProtocol.Subscription(["a"], null, [new("a", 1)], 3, "rack")];
        yield return [Targets.Member, .. ConsumerProtocol.Assignment([new("a", 1), new("b", 2)])];
        foreach (var batches in Enum.GetValues<CompressionType>().SelectMany(Logs))
        {
            yield return [Targets.Consumed, .. batches];
            yield return [Targets.Mirrored, .. batches];
        }
    }

    private static IEnumerable<byte[]> Logs(CompressionType codec)
    {
        using var builder = new RecordBatchBuilder();
        builder.Begin(compression: codec);
        builder.TryAppend(1, "key"u8, false, "value"u8, false, [new("name"u8.ToArray(), "text"u8.ToArray())]);
        yield return builder.Build().ToArray();
        yield return TestBatches.Make(count: 20, text: "a text that repeats and repeats", compression: codec);
        yield return
        [
            .. Transactional(offset: 0, sequence: 0),
            .. TestBatches.Stored(TestBatches.MakeMarker(7, 0, committed: false, 1), 2, 0),
            .. Transactional(offset: 5, sequence: 2),
            .. TestBatches.Stored(TestBatches.MakeMarker(7, 0, committed: true, 1), 7, 0),
        ];

        byte[] Transactional(long offset, int sequence) => TestBatches.Make(
            count: 2,
            producerId: 7,
            producerEpoch: 0,
            baseSequence: sequence,
            compression: codec,
            baseOffset: offset,
            isTransactional: true);
    }
}
