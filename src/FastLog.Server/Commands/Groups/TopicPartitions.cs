using System.CommandLine;
using System.Globalization;
using FastLog.Client;
using FastLog.Operations;

namespace FastLog.Server.Commands;

/// <summary>Reads <c>T</c> and <c>T:0,1</c>, and finds what is meant.</summary>
internal static class TopicPartitions
{
    /// <summary><c>--topic</c> of commands that look at all topics without it.</summary>
    public static Option<string[]> Option(string description) => new("--topic")
    {
        Description = description,
        HelpName = "T[:0,1]",
        DefaultValueFactory = _ => [],
    };

    /// <summary>The topic and its partitions; none for all of them.</summary>
    /// <exception cref="FormatException">It is neither.</exception>
    public static (string Topic, IReadOnlyList<int> Partitions) Parse(string text)
    {
        // A topic's name has no colon.
        var colon = text.IndexOf(':', StringComparison.Ordinal);
        if (colon < 0)
        {
            return (text, []);
        }

        List<int> partitions = [];
        foreach (var part in text[(colon + 1)..].Split(','))
        {
            partitions.Add(int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var partition)
                ? partition
                : throw new FormatException($"{text}: not TOPIC or TOPIC:0,1"));
        }

        return (text[..colon], partitions);
    }

    /// <summary>The partitions that <c>--topic</c> names; those of all topics without it, of the broker's own too.</summary>
    /// <exception cref="KafkaException">UnknownTopicOrPartition, ...</exception>
    /// <exception cref="FormatException">It names none.</exception>
    public static async Task<IReadOnlyList<(TopicAndPartition Partition, PartitionMetadata Metadata)>> FindAsync(
        AdminClient admin, string[] topics, CancellationToken cancellationToken) => topics.Length > 0
        ? await PartitionLookup.FindAsync(admin, topics.Select(Parse), cancellationToken).ConfigureAwait(false)
        : await PartitionLookup.FindAllAsync(admin, cancellationToken).ConfigureAwait(false);
}
