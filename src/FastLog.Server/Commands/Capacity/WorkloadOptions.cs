using System.CommandLine;
using FastLog.Operations;

namespace FastLog.Server.Commands.Capacity;

/// <summary>The options with which <c>cluster capacity</c> is asked how many machines a workload needs.</summary>
internal sealed class WorkloadOptions
{
    private const int CountMax = 10_000;

    private readonly Option<string?> _rate = Of<string?>(
        "--rate",
        "RATE",
        "Say how many machines like these brokers you need if producers write this much, such as 200MB/s. "
        + "It requires --retention and --readers.");

    private readonly Option<string?> _retention =
        Of<string?>("--retention", "TIME", "With --rate: for how long the disks keep records, such as 7d or 12h.");

    private readonly Option<int?> _readers =
        Of<int?>("--readers", "COUNT", "With --rate: how many consumer groups read each record.");

    private readonly Option<int?> _replicas =
        Of<int?>("--replication-factor", "COUNT", "With --rate: the replicas of each partition. Default: 3.");

    private readonly Option<string?> _space = Of<string?>(
        "--disk-space", "SIZE", "With --rate: the disk space of one machine, such as 8TB. Default: as measured.");

    private readonly Option<string?> _network =
        Of<string?>("--network", "RATE", "With --rate: the network of one machine. Default: 10Gbit/s.");

    public IEnumerable<Option> All => [_rate, _retention, _readers, _replicas, _space, _network];

    /// <summary>The workload; null if the command line does not ask about one.</summary>
    /// <exception cref="FormatException">An option is missing, or makes no sense.</exception>
    public Workload? Read(ParseResult parsed)
    {
        if (All.All(option => parsed.GetResult(option) is null))
        {
            return null;
        }

        if (AmountOf(parsed, _rate, isRate: true) is not { } rate
            || parsed.GetValue(_retention) is not { } retention
            || CountOf(parsed, _readers, 0) is not { } readers)
        {
            throw new FormatException(
                "an estimate of machines needs all of --rate, --retention and --readers, such as "
                + "--rate 200MB/s --retention 7d --readers 3");
        }

        var retentionMs = TimeText.ParseDuration(retention, _retention.Name);
        return new(rate, retentionMs, readers, CountOf(parsed, _replicas, 1) ?? 3)
        {
            DiskBytes = AmountOf(parsed, _space, isRate: false),
            NetworkBytesPerSecond = AmountOf(parsed, _network, isRate: true),
        };
    }

    private static Option<T> Of<T>(string name, string helpName, string description) =>
        new(name) { HelpName = helpName, Description = description };

    private static int? CountOf(ParseResult parsed, Option<int?> option, int min) =>
        parsed.GetValue(option) is var count && (count < min || count > CountMax)
            ? throw new FormatException($"{option.Name} must be from {min} to {CountMax}")
            : count;

    // The unit is required, because --rate of bench counts records.
    private static double? AmountOf(ParseResult parsed, Option<string?> option, bool isRate)
    {
        if (parsed.GetValue(option) is not { } text)
        {
            return null;
        }

        var bytes = Amounts.BytesOf(text, isRate);
        var examples = isRate ? "a rate above 0, such as 200MB/s, 1.5GiB/s or 25Gbit/s" : "a size above 0, such as 8TB";
        return bytes >= 1 ? bytes : throw new FormatException($"{option.Name} {text}: give {examples}");
    }
}
