using System.Globalization;
using System.Text;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Operations.Groups;

/// <summary>Turns a share group's dead letters back into the records that they were.</summary>
public static class DeadLetters
{
    private const string HeaderPrefix = "fastlog.dead.letter.";

    /// <summary>The record with its own key, value and headers, for the partition that it came from.</summary>
    /// <param name="letter">A record of the dead letter topic.</param>
    /// <param name="group">The group. Whoever may write to the dead letter topic can write these headers too, so a
    /// letter goes only to a partition that its group reads.</param>
    /// <exception cref="KafkaException">InvalidRecord: it is no dead letter of this group.</exception>
    public static (string Topic, ProducerRecord Record) Restore(ProducerRecord letter, GroupLag group)
    {
        var source = group.Partitions.FirstOrDefault(read => read.Partition.Topic == Header("topic")
            && read.Partition.Partition.ToString(CultureInfo.InvariantCulture) == Header("partition"));
        if (source is null || Header("group") != group.Group.GroupId)
        {
            throw new KafkaException(
                ErrorCode.InvalidRecord,
                $"the record is no dead letter of a partition that group {group.Group.GroupId} reads");
        }

        return (source.Partition.Topic, letter with
        {
            Partition = source.Partition.Partition,
            Headers = [.. letter.Headers.Where(one => !NameOf(one).StartsWith(HeaderPrefix, StringComparison.Ordinal))],
        });

        string? Header(string name) => letter.Headers
            .Where(header => NameOf(header) == HeaderPrefix + name)
            .Select(header => header.ValueIsNull ? null : Encoding.UTF8.GetString(header.Value.Span))
            .LastOrDefault();

        static string NameOf(RecordHeader header) => Encoding.UTF8.GetString(header.Key.Span);
    }
}
