using System.Runtime.InteropServices;

namespace FastLog.Broker.Memory;

/// <summary>
/// The last census and what clients have added since, for <see cref="StateBound"/> to judge by. It has no clock or
/// lock.
/// <para>No entry remembers its client. So a <see cref="ClientShape"/> counts for what it has added, and when entries
/// go, all clients of that kind lose the same fraction.</para>
/// </summary>
/// <param name="first">The first census.</param>
internal sealed class StateLedger(StateCensus first)
{
    /// <summary>How many clients a census keeps: the largest. Twice as many are known between two.</summary>
    public const int ClientsKeptMax = 1024;

    private readonly Dictionary<ClientShape, Client> _clients = [];
    private readonly long[] _addedBytes = new long[StateCensus.Kinds.Length];

    // What the last census lacked of the newest entries. They may have gone, or may not have been stored yet. A share
    // that is lowered never rises again, so the next census decides.
    private readonly long[] _lateBytes = new long[StateCensus.Kinds.Length];
    private long _countedBytes = first.UsedBytes;
    private long _largestBytes = LargestOf(first);

    /// <summary>The last census. Its holders have what was added since too.</summary>
    public StateCensus Census { get; private set; } = first;

    /// <summary>What clients have added since then.</summary>
    public long AddedBytes { get; private set; }

    public long UsedBytes => _countedBytes + AddedBytes;

    public long FreeBytes => StateBound.FreeBytes(Census.BoundBytes, UsedBytes, _largestBytes);

    public bool IsShort => StateBound.IsShort(Census.BoundBytes, UsedBytes);

    /// <summary>Whether a client may add to a holder.</summary>
    /// <param name="state">What it wants to add.</param>
    /// <param name="freeBytesMax">What is free on the fullest other broker that would keep it too.</param>
    /// <param name="isRunning">Whether it only adds partitions to a producer, group or session that is known.</param>
    public bool Admits(in NewState state, long freeBytesMax = long.MaxValue, bool isRunning = false) =>
        StateBound.Admits(
            Census.CostOf(state.Kind, state.Bytes),
            Census.Holders.GetValueOrDefault(state.Holder),

            // A leak whose names have many lengths stops at 16/17. One with a single length leaves room for the others.
            Math.Max(BytesOf(state.Shape), BytesOf(state.Shape.WithAnyName) / 2),
            Math.Max(
                Math.Min(FreeBytes, freeBytesMax),
                isRunning ? StateBound.RunningFreeBytes(Census.BoundBytes, UsedBytes, freeBytesMax) : 0));

    /// <summary>Counts what a client has added, until the next census finds it.</summary>
    public void Add(in NewState state)
    {
        var bytes = Census.CostOf(state.Kind, state.Bytes);
        AddedBytes += bytes;
        _addedBytes[(int)state.Kind] += bytes;
        CollectionsMarshal.GetValueRefOrAddDefault(Census.Holders, state.Holder, out _) += bytes;
        AddToClient(state.Shape, state, bytes);
        if (state.Shape.NameLength > 0)
        {
            AddToClient(state.Shape.WithAnyName, state, bytes);
        }
    }

    /// <summary>Goes on from a new census.</summary>
    public void Follow(StateCensus census)
    {
        for (var kind = 0; kind < _addedBytes.Length; kind++)
        {
            var expectedBytes = Census.Bytes[kind] + _lateBytes[kind] + _addedBytes[kind];
            _lateBytes[kind] = Math.Clamp(expectedBytes - census.Bytes[kind], 0, _addedBytes[kind]);
            var keptBytes = census.Bytes[kind] + _lateBytes[kind];
            if (keptBytes < expectedBytes)
            {
                foreach (var client in _clients.Values)
                {
                    client.Bytes[kind] = (long)((double)client.Bytes[kind] * keptBytes / expectedBytes);
                }
            }
        }

        foreach (var (rank, (shape, client)) in _clients.OrderByDescending(one => one.Value.Bytes.Sum()).Index())
        {
            if (rank >= ClientsKeptMax || client.Bytes.Sum() == 0)
            {
                _clients.Remove(shape);
            }
        }

        Array.Clear(_addedBytes);
        (Census, AddedBytes, _countedBytes, _largestBytes) = (census, 0, census.UsedBytes, LargestOf(census));
    }

    /// <summary>The holders with the most, largest first.</summary>
    public List<(Holder Holder, long Bytes)> LargestHolders(int count) =>
        [.. Census.Holders.OrderByDescending(one => one.Value).Take(count).Select(one => (one.Key, one.Value))];

    /// <summary>The clients that have added the most, each with its last name and address.</summary>
    public List<(Holder Client, long Bytes, string Address)> LargestClients(int count) =>
    [
        .. _clients.Where(one => one.Key.NameLength != ClientShape.AnyLength)
            .GroupBy(one => one.Value.Name, one => one.Value)
            .Select(shapes => (
                new Holder(Holder.ClientType, shapes.Key),
                shapes.Sum(client => client.Bytes.Sum()),
                shapes.MaxBy(client => client.Bytes.Sum())!.Address))
            .OrderByDescending(one => one.Item2)
            .Take(count),
    ];

    private static long LargestOf(StateCensus census) => census.Holders.Values.DefaultIfEmpty().Max();

    private long BytesOf(ClientShape shape) => _clients.GetValueOrDefault(shape)?.Bytes.Sum() ?? 0;

    private void AddToClient(ClientShape shape, in NewState state, long bytes)
    {
        if (!_clients.TryGetValue(shape, out var known) && _clients.Count < 2 * ClientsKeptMax)
        {
            _clients[shape] = known = new Client();
        }

        known?.Bytes[(int)state.Kind] += bytes;
        known?.Name = state.Client;
        known?.Address = state.Address;
    }

    private sealed class Client
    {
        public long[] Bytes { get; } = new long[StateCensus.Kinds.Length];

        public string Name { get; set; } = "";

        public string Address { get; set; } = "";
    }
}
