using FastLog.Metadata.Images;
using FastLog.Protocol;

namespace FastLog.Metadata.Control;

/// <summary>
/// Which brokers hold the replicas of new partitions. Each partition starts one rack further than the one before, and
/// takes one broker of each rack in turn; so leaders and replicas are spread over racks first and over brokers then.
/// Leaders are never fenced, and of each rack fenced brokers come last. One that is shutting down counts as fenced.
/// Cordoned brokers get nothing. A topic that prefers some racks gets its replicas there first, also while such a rack
/// is down.
/// </summary>
internal sealed class ReplicaPlacement
{
    private readonly List<Rack> _racks;
    private readonly int _unfencedCount;
    private readonly int _cordonedCount;
    private readonly Random _random;
    private int _turn;

    private ReplicaPlacement(MetadataImage image, int seed)
    {
        var brokers = image.Brokers.ToArray().Where(broker => !image.IsCordoned(broker.Id)).ToList();
        _cordonedCount = image.Brokers.Length - brokers.Count;
        _unfencedCount = brokers.Count(broker => broker.IsActive);
        _racks = [.. brokers
            .GroupBy(broker => broker.Rack)
            .OrderBy(rack => rack.Key, StringComparer.Ordinal)
            .Select(rack => new Rack(
                rack.Key,
                [.. rack.Where(broker => broker.IsActive).Select(broker => broker.Id)],
                [.. rack.Where(broker => !broker.IsActive).Select(broker => broker.Id)]))];
        _random = new Random(seed);
        _turn = seed;
    }

    /// <summary>Places partitions.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="partitionsCount">How many partitions to place.</param>
    /// <param name="replicationFactor">How many replicas each has.</param>
    /// <param name="seed">Where to start: any number not negative, differing between topics.</param>
    /// <param name="replicas">The brokers of each partition, preferred leader first.</param>
    /// <param name="preference">The racks that should lead; null for any.</param>
    /// <returns>None, or why the replicas cannot be placed.</returns>
    public static Refusal? TryPlace(
        MetadataImage image,
        int partitionsCount,
        int replicationFactor,
        int seed,
        out int[][] replicas,
        LeaderPreference? preference = null)
    {
        replicas = [];
        var placement = new ReplicaPlacement(image, seed);
        var usableCount = placement._racks.Sum(rack => rack.Count);
        if (placement._cordonedCount > 0 && (placement._unfencedCount == 0 || replicationFactor > usableCount))
        {
            return CannotPlace(
                replicationFactor,
                $"{placement._cordonedCount} broker(s) are cordoned, and {placement._unfencedCount} other(s) are "
                + "running.");
        }

        if (placement._unfencedCount == 0)
        {
            return CannotPlace(replicationFactor, "All brokers are currently fenced.");
        }

        if (replicationFactor > usableCount)
        {
            return CannotPlace(
                replicationFactor,
                $"The target replication factor of {replicationFactor} cannot be reached because only "
                + $"{usableCount} broker(s) are registered.");
        }

        replicas = new int[partitionsCount][];
        for (var partition = 0; partition < partitionsCount; partition++)
        {
            if (preference is not null)
            {
                var placed = placement.PlaceNext(replicationFactor, preference, seed);
                replicas[partition] = preference.Sort(placed, id => image.FindBroker(id)!.Rack);
                continue;
            }

            // After a round the same sets of brokers would come again, and one that fails would hit the same few
            // others.
            if (partition > 0 && partition % placement._unfencedCount == 0 && placement._unfencedCount > 2)
            {
                placement.Shuffle();
            }

            replicas[partition] = placement.PlaceNext(replicationFactor);
        }

        return null;
    }

    private static Refusal CannotPlace(int replicationFactor, string why) => new(
        ErrorCode.InvalidReplicationFactor,
        $"Unable to replicate the partition {replicationFactor} time(s): {why}");

    private static int[] TakeInTurn(List<Rack> racks, int first, int replicationFactor)
    {
        var replicas = new List<int>(replicationFactor);
        for (var rack = first; replicas.Count < replicationFactor; rack = (rack + 1) % racks.Count)
        {
            if (racks[rack].TakeNext() is { } broker)
            {
                replicas.Add(broker);
            }
        }

        return [.. replicas];
    }

    private int[] PlaceNext(int replicationFactor)
    {
        var first = _turn % _racks.Count;
        _racks.ForEach(rack => rack.Begin(_turn / _racks.Count));
        _turn++;
        while (!_racks[first].HasUnfenced)
        {
            first = (first + 1) % _racks.Count;
        }

        return TakeInTurn(_racks, first, replicationFactor);
    }

    private int[] PlaceNext(int replicationFactor, LeaderPreference preference, int seed)
    {
        var best = _racks.Where(rack => rack.HasUnfenced)
            .GroupBy(rack => preference.RankOf(rack.Name))
            .MinBy(racks => racks.Key)!
            .ToList();
        var (round, place) = Math.DivRem(_turn++, best.Count);
        best[place].Begin(round);
        var others = _racks.Where(rack => rack != best[place]).ToArray();
        _random.Shuffle(others);
        var following = others.OrderBy(rack => (preference.RankOf(rack.Name), rack.FollowedCount))
            .Take(replicationFactor - 1)
            .ToList();
        following.ForEach(rack => rack.Begin(seed + rack.FollowedCount++));
        return TakeInTurn([best[place], .. following], 0, replicationFactor);
    }

    private void Shuffle()
    {
        foreach (var rack in _racks)
        {
            rack.Shuffle(_random);
        }
    }

    private sealed class Rack(string? name, int[] unfenced, int[] fenced)
    {
        private int _start;
        private int _taken;

        public string? Name => name;

        /// <summary>For how many partitions of a topic with a preference it has got a follower.</summary>
        public int FollowedCount { get; set; }

        public int Count => unfenced.Length + fenced.Length;

        public bool HasUnfenced => unfenced.Length > 0;

        public void Begin(int start) => (_start, _taken) = (start, 0);

        public int? TakeNext()
        {
            var next = _taken++;
            return next < unfenced.Length ? unfenced[(_start + next) % unfenced.Length]
                : next < Count ? fenced[(_start + next) % fenced.Length]
                : null;
        }

        public void Shuffle(Random random)
        {
            random.Shuffle(unfenced);
            random.Shuffle(fenced);
        }
    }
}
