using FastLog.Client;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;
using UsageCount = FastLog.Protocol.Messages.DescribeClusterResponse.UsageCount;

namespace FastLog.Operations.Usage;

/// <summary>Adds up what the brokers have counted.</summary>
internal static class UsageRows
{
    /// <summary>The user as brokers name it: User:alice for alice.</summary>
    public static string? PrincipalOf(string? user) =>
        user is not null && KafkaPrincipal.Parse(user) is null && !user.StartsWith('(')
            ? KafkaPrincipal.User(user).ToString()
            : user;

    public static List<UsageRow> Of(
        UsageQuery query,
        IReadOnlyList<TopicMetadata> topics,
        IReadOnlyList<DescribeClusterResponse> reports,
        HashSet<int> unknownIds)
    {
        var isOfTopics = query.By is UsageGrouping.Topic or UsageGrouping.Partition;
        var user = PrincipalOf(query.User);
        var sums = new Dictionary<Key, Sum>();

        // Idle topics and partitions are in no report, and have rows all the same.
        foreach (var topic in isOfTopics && user is null ? topics : [])
        {
            foreach (var partition in topic.Partitions)
            {
                SumOf(new(topic.Name, query.By == UsageGrouping.Partition ? partition.Index : null)).IsPartial |=
                    partition.Replicas.Any(unknownIds.Contains);
            }
        }

        foreach (var report in reports)
        {
            foreach (var count in report.Usage)
            {
                if (KeyOf(count) is { } key)
                {
                    var countsRequests = isOfTopics || query.Topic is not null
                        ? (UsageKind)count.Kind is UsageKind.Written or UsageKind.Read
                        : (UsageKind)count.Kind is UsageKind.Requests;
                    SumOf(key).Add(count, report.UsageMs / 1000.0, countsRequests);
                }
            }

            foreach (var use in query.By == UsageGrouping.Topic && user is null ? report.TopicUses : [])
            {
                SumOf(new(use.Topic)).NoteUse(use.WrittenMs, use.ReadMs);
            }
        }

        // A client may be connected to any broker.
        var areAllPartial = unknownIds.Count > 0 && (!isOfTopics || user is not null);
        var countsErrors = reports.All(report => report.CountsErrors);
        return
        [
            .. sums.Select(sum => sum.Value.ToRow(sum.Key, areAllPartial, countsErrors))
                .OrderByDescending(row => query.Sort switch
                {
                    UsageOrder.Bytes => (row.BytesInPerSecond ?? 0) + (row.BytesOutPerSecond ?? 0),
                    UsageOrder.Records => (row.RecordsInPerSecond ?? 0) + (row.RecordsOutPerSecond ?? 0),
                    UsageOrder.Errors => row.ErrorsPerSecond ?? 0,
                    _ => row.RequestsPerSecond ?? 0,
                })
                .ThenByDescending(row => row.ErrorsPerSecond > 0)
                .ThenByDescending(row => row.IsPartial)
                .ThenByDescending(row => Math.Max(row.LastWrittenMs ?? 0, row.LastReadMs ?? 0))
                .ThenByDescending(row => row.RequestsPerSecond)
                .ThenBy(row => row.Topic ?? $"{row.User} {row.ClientId} {row.Host}", StringComparer.Ordinal)
                .ThenBy(row => row.Partition),
        ];

        Sum SumOf(Key key) => sums.TryGetValue(key, out var sum) ? sum : sums[key] = new();

        // A broker counts each batch twice, for its partition and for its client. A query takes only one of both.
        Key? KeyOf(UsageCount count)
        {
            var principal = count.Principal ?? "(others)";
            var isWanted = isOfTopics && user is null
                ? count.PartitionIndex >= 0
                : count.PartitionIndex < 0 && (user ?? principal) == principal;
            return !isWanted ? null : query.By switch
            {
                UsageGrouping.Topic => count.Topic is null ? null : new Key(count.Topic),
                UsageGrouping.Partition when (UsageKind)count.Kind == UsageKind.TopicErrors => null,
                UsageGrouping.Partition => new Key(count.Topic, count.PartitionIndex),
                UsageGrouping.User => new Key(User: principal),
                _ => new Key(User: principal, ClientId: count.ClientId, Host: count.Host),
            };
        }
    }

    private sealed record Key(
        string? Topic = null, int? Partition = null, string? User = null, string? ClientId = null, string? Host = null);

    private sealed class Sum
    {
        private (double Bytes, double Records) _in;
        private (double Bytes, double Records) _out;
        private double _replicated;
        private double _requests;
        private double _errors;
        private long _writtenMs;
        private long _readMs;

        public bool IsPartial { get; set; }

        public void Add(UsageCount count, double seconds, bool countsRequests)
        {
            var (bytes, records) = (count.Bytes / seconds, count.Records / seconds);
            _requests += countsRequests ? count.Requests / seconds : 0;
            switch ((UsageKind)count.Kind)
            {
                case UsageKind.Written:
                    _in = (_in.Bytes + bytes, _in.Records + records);
                    NoteUse(count.LastMs, 0);
                    break;
                case UsageKind.Read:
                    _out = (_out.Bytes + bytes, _out.Records + records);
                    NoteUse(0, count.LastMs);
                    break;
                case UsageKind.Replicated:
                    _replicated += bytes;
                    break;
                case UsageKind.Errors or UsageKind.TopicErrors:
                    _errors += count.Requests / seconds;
                    break;
                default:
                    break;
            }
        }

        public void NoteUse(long writtenMs, long readMs) =>
            (_writtenMs, _readMs) = (Math.Max(_writtenMs, writtenMs), Math.Max(_readMs, readMs));

        public UsageRow ToRow(Key key, bool isPartial, bool countsErrors)
        {
            isPartial |= IsPartial;
            return new()
            {
                Topic = key.Topic,
                Partition = key.Partition,
                User = key.User,
                ClientId = key.ClientId,
                Host = key.Host,
                BytesInPerSecond = Known(_in.Bytes),
                RecordsInPerSecond = Known(_in.Records),
                BytesOutPerSecond = Known(_out.Bytes),
                RecordsOutPerSecond = Known(_out.Records),
                ReplicationBytesPerSecond = Known(_replicated),
                RequestsPerSecond = Known(_requests),
                ErrorsPerSecond = countsErrors || _errors > 0 ? Known(_errors) : null,
                LastWrittenMs = _writtenMs > 0 ? _writtenMs : null,
                LastReadMs = _readMs > 0 ? _readMs : null,
                IsPartial = isPartial,
            };

            double? Known(double rate) => isPartial && rate == 0 ? null : Math.Round(rate, 2);
        }
    }
}
