namespace FastLog.Interop.Chaos;

/// <summary>
/// Finds in a history what a cluster must never do. It knows nothing of the cluster, its clients or the faults: only
/// what they told.
/// </summary>
internal static class HistoryJudge
{
    /// <summary>All that is wrong, in the order in which it came to light.</summary>
    public static IReadOnlyList<Finding> Judge(IEnumerable<HistoryEvent> history)
    {
        var findings = new List<Finding>();
        var partitions = new SortedDictionary<int, PartitionCase>();
        foreach (var told in history)
        {
            if (!partitions.TryGetValue(told.Partition, out var partition))
            {
                partitions[told.Partition] = partition =
                    new PartitionCase((what, text) => findings.Add(new Finding(what, told.Partition, text)));
            }

            partition.Take(told);
        }

        foreach (var partition in partitions.Values)
        {
            partition.Close();
        }

        return findings;
    }

    private sealed class PartitionCase(Action<Wrong, string> find)
    {
        private readonly HashSet<string> _sent = new(StringComparer.Ordinal);
        private readonly HashSet<string> _givenUp = new(StringComparer.Ordinal);
        private readonly Dictionary<string, long> _acknowledged = new(StringComparer.Ordinal);
        private readonly Dictionary<long, (string Value, string Source)> _values = [];
        private readonly HashSet<long> _read = [];
        private readonly Dictionary<string, long> _lastRead = new(StringComparer.Ordinal);
        private readonly Dictionary<string, ReplicaCase> _replicas = new(StringComparer.Ordinal);
        private readonly Dictionary<string, GroupCase> _groups = new(StringComparer.Ordinal);

        public void Take(HistoryEvent told)
        {
            switch (told.Kind)
            {
                case HistoryKind.Sent:
                    _sent.Add(told.Value);
                    break;
                case HistoryKind.Acknowledged:
                    _acknowledged[told.Value] = told.Offset;
                    See(told, "acknowledged to");
                    break;
                case HistoryKind.GivenUp:
                    _givenUp.Add(told.Value);
                    break;
                case HistoryKind.Read:
                    See(told, "read by");
                    TakeRead(told);
                    break;
                case HistoryKind.Stored:
                    See(told, "stored on");
                    ReplicaOf(told.Who).Take(told, this, find);
                    break;
                case HistoryKind.Whole:
                    ReplicaOf(told.Who).IsWhole = true;
                    break;
                default:
                    TakeOffset(told);
                    break;
            }
        }

        public void Close()
        {
            var whole = _replicas.Where(replica => replica.Value.IsWhole).ToList();
            if (whole.Count == 0)
            {
                find(Wrong.Unknown, "no replica told all that it has");
            }

            foreach (var (node, replica) in whole)
            {
                foreach (var (value, offset) in _acknowledged.Where(record => !replica.Holds(record.Key)))
                {
                    find(Wrong.Lost, $"{node} does not have {value}, acknowledged at {offset}");
                }
            }

            foreach (var (name, group) in _groups)
            {
                foreach (var (offset, (value, _)) in _values
                    .Where(record => record.Key < group.Reached && !_read.Contains(record.Key)))
                {
                    find(Wrong.Skipped, $"{name} went on at {group.Reached}, and nobody read {value} at {offset}");
                }
            }
        }

        private void See(HistoryEvent told, string how)
        {
            if (told.Offset < 0)
            {
                return;
            }

            var source = $"{how} {told.Who}";
            if (!_values.TryAdd(told.Offset, (told.Value, source)) && _values[told.Offset] is var first
                && first.Value != told.Value)
            {
                find(
                    Wrong.TwoValues,
                    $"offset {told.Offset} is {first.Value}, {first.Source}, and {told.Value}, {source}");
            }
        }

        private void TakeRead(HistoryEvent told)
        {
            _read.Add(told.Offset);
            if (_lastRead.TryGetValue(told.Who, out var last) && told.Offset <= last)
            {
                find(Wrong.ReadBackwards, $"{told.Who} was given {told.Offset} after {last}");
            }

            _lastRead[told.Who] = told.Offset;
        }

        private void TakeOffset(HistoryEvent told)
        {
            if (!_groups.TryGetValue(told.Who, out var group))
            {
                _groups[told.Who] = group = new GroupCase();
            }

            if (told.Kind == HistoryKind.Asked)
            {
                group.ReachedWhenAsked = group.Reached;
                return;
            }

            // Answers to members come in any order: only what was known before a question can speak against its answer.
            if (told.Kind == HistoryKind.Found && told.Offset < group.ReachedWhenAsked)
            {
                find(Wrong.WentBack, $"{told.Who} was at {group.ReachedWhenAsked}, and then at {told.Offset}");
            }

            group.Reached = Math.Max(group.Reached, told.Offset);
        }

        private ReplicaCase ReplicaOf(string node)
        {
            if (!_replicas.TryGetValue(node, out var replica))
            {
                _replicas[node] = replica = new ReplicaCase();
            }

            return replica;
        }

        private sealed class GroupCase
        {
            public long Reached { get; set; } = -1;

            public long ReachedWhenAsked { get; set; } = -1;
        }

        private sealed class ReplicaCase
        {
            private readonly HashSet<string> _held = new(StringComparer.Ordinal);
            private readonly Dictionary<string, long> _lastNumbers = new(StringComparer.Ordinal);

            public bool IsWhole { get; set; }

            public bool Holds(string value) => _held.Contains(value);

            public void Take(HistoryEvent told, PartitionCase partition, Action<Wrong, string> find)
            {
                if (!partition._sent.Contains(told.Value))
                {
                    find(Wrong.NeverSent, $"{told.Who} has {told.Value} at {told.Offset}");
                    return;
                }

                var isNew = _held.Add(told.Value);
                if (told.Value.StartsWith("plain", StringComparison.Ordinal))
                {
                    return;
                }

                if (!isNew)
                {
                    find(Wrong.Doubled, $"{told.Who} has {told.Value} at {told.Offset} once more");
                    return;
                }

                // What was given up may still be on its way, and come in behind what was sent after it.
                if (partition._givenUp.Contains(told.Value))
                {
                    return;
                }

                var (writer, number) = (told.Value[..told.Value.LastIndexOf(':')], told.Number);
                if (_lastNumbers.TryGetValue(writer, out var last) && number < last)
                {
                    find(Wrong.OutOfOrder, $"{told.Who} has {told.Value} at {told.Offset}, behind {writer}:{last}");
                }

                _lastNumbers[writer] = number;
            }
        }
    }
}
