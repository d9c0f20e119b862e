using FastLog.Client;

namespace FastLog.Operations;

/// <summary>
/// Finds where the last records of a topic begin: the newest by their timestamps, over all partitions. Offsets alone do
/// not say it, because logs have gaps where records were compacted away, aborted, or are markers.
/// </summary>
public static class LastRecords
{
    /// <summary>The offset in each partition from which on there are <paramref name="count"/> records in all.</summary>
    /// <param name="options">How to read.</param>
    /// <param name="ranges">First offset and end of each partition.</param>
    /// <param name="count">How many records.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The offsets; the end where none of a partition's records is among the last.</returns>
    /// <exception cref="KafkaException">A partition cannot be read.</exception>
    public static Task<Dictionary<TopicAndPartition, long>> FindAsync(
        ConsumerOptions options,
        IReadOnlyDictionary<TopicAndPartition, (long First, long End)> ranges,
        long count,
        CancellationToken cancellationToken) =>
        FindWithinAsync(options, ranges, count, default, onRead: null, cancellationToken);

    /// <summary>The same, counting only the records within a range of time. That can take long, so
    /// <paramref name="onRead"/> hears how many offsets each fetch has searched.</summary>
    public static async Task<Dictionary<TopicAndPartition, long>> FindWithinAsync(
        ConsumerOptions options,
        IReadOnlyDictionary<TopicAndPartition, (long First, long End)> ranges,
        long count,
        TimeRange times,
        Action<long>? onRead,
        CancellationToken cancellationToken)
    {
        await using var consumer = new Consumer(options with { FollowsRecreatedTopics = false });
        var tails = ranges.ToDictionary(range => range.Key, range => new Tail(range.Value.First, range.Value.End));
        for (var window = count;
            tails.Values.Any(tail => tail.NeedsMore(count));
            window += Math.Min(window, long.MaxValue - window))
        {
            var unread = tails.Where(tail => tail.Value.NeedsMore(count)).ToList();
            foreach (var (partition, tail) in unread)
            {
                consumer.Assign(partition, StartPosition.AtOffset(tail.GoBack(window)));
            }

            while (unread.Exists(tail => tail.Value.IsReading))
            {
                using var fetched = await consumer.ReadAsync(cancellationToken).ConfigureAwait(false);
                var partition = new TopicAndPartition(fetched.Topic, fetched.Partition);
                onRead?.Invoke(Math.Min(fetched.NextOffset, tails[partition].Until) - fetched.WantedOffset);
                if (tails[partition].Take(fetched, times, count))
                {
                    consumer.Unassign(partition);
                }
            }
        }

        return Choose(tails.ToDictionary(tail => tail.Key, tail => tail.Value.Records), count)
            .ToDictionary(chosen => chosen.Key, chosen => chosen.Value ?? ranges[chosen.Key].End);
    }

    /// <summary>Takes the newest record again and again, from the ends on, so that what is taken of a partition is its
    /// end.
    /// </summary>
    /// <param name="tails">The last records of each partition, in the order of offsets.</param>
    /// <param name="count">How many to take.</param>
    /// <returns>The first offset taken of each partition, or null.</returns>
    public static Dictionary<TopicAndPartition, long?> Choose(
        IReadOnlyDictionary<TopicAndPartition, List<(long Offset, long TimestampMs)>> tails, long count)
    {
        var starts = tails.ToDictionary(tail => tail.Key, _ => (long?)null);
        var newest = new PriorityQueue<(TopicAndPartition Partition, int Index), long>();
        foreach (var (partition, records) in tails)
        {
            Offer(partition, records.Count - 1);
        }

        for (var taken = 0L; taken < count && newest.TryDequeue(out var next, out _); taken++)
        {
            starts[next.Partition] = tails[next.Partition][next.Index].Offset;
            Offer(next.Partition, next.Index - 1);
        }

        return starts;

        void Offer(TopicAndPartition partition, int index)
        {
            if (index >= 0)
            {
                newest.Enqueue((partition, index), -tails[partition][index].TimestampMs);
            }
        }
    }

    /// <summary>The end of one partition, as far back as it was read.</summary>
    private sealed class Tail(long first, long end)
    {
        private readonly Queue<(long Offset, long TimestampMs)> _reading = [];
        private long _from = end;

        public List<(long Offset, long TimestampMs)> Records { get; private set; } = [];

        /// <summary>Where the window that is being read ends.</summary>
        public long Until { get; private set; } = end;

        public bool IsReading { get; private set; }

        public bool NeedsMore(long count) => Records.Count < count && _from > first;

        /// <summary>Starts to read what lies before; returns where.</summary>
        public long GoBack(long offsets)
        {
            Until = _from;
            _from = Math.Max(first, _from - offsets);
            IsReading = true;
            return _from;
        }

        /// <summary>Takes records; true when all up to where it was read before are there.</summary>
        public bool Take(FetchedRecords fetched, TimeRange times, long count)
        {
            foreach (var record in fetched)
            {
                if (record.Offset < Until && times.Contains(record.TimestampMs))
                {
                    _reading.Enqueue((record.Offset, record.TimestampMs));
                }

                // After a long way back, a window may hold far more records than are wanted.
                if (_reading.Count > count)
                {
                    _reading.Dequeue();
                }
            }

            if (fetched.NextOffset < Until)
            {
                return false;
            }

            Records = [.. _reading, .. Records];
            _reading.Clear();
            IsReading = false;
            return true;
        }
    }
}
