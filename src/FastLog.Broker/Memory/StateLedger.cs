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
    public bool Admits(in NewState state, long freeBytesMax = long.MaxValue) =>
        StateBound.Admits(
            Census.CostOf(state.Kind, state.Bytes),
            Census.Holders.GetValueOrDefault(state.Holder),
            _clients.GetValueOrDefault(state.Shape)?.Bytes.Sum() ?? 0,
            Math.Min(FreeBytes, freeBytesMax));

    /// <summary>Counts what a client has added, until the next census finds it.</summary>
    public void Add(in NewState state)
    {
        var bytes = Census.CostOf(state.Kind, state.Bytes);
        AddedBytes += bytes;
        _addedBytes[(int)state.Kind] += bytes;
        CollectionsMarshal.GetValueRefOrAddDefault(Census.Holders, state.Holder, out _) += bytes;
        if (!_clients.TryGetValue(state.Shape, out var known) && _clients.Count < 2 * ClientsKeptMax)
        {
            _clients[state.Shape] = known = new Client();
        }

        known?.Bytes[(int)state.Kind] += bytes;
        known?.Name = state.Client;
        known?.Address = state.Address;
    }

    /// <summary>Goes on from a new census.</summary>
    public void Follow(StateCensus census)
    {
        for (var kind = 0; kind < _addedBytes.Length; kind++)
        {
            var expectedBytes = Census.Bytes[kind] + _addedBytes[kind];
            if (census.Bytes[kind] < expectedBytes)
            {
                foreach (var client in _clients.Values)
                {
                    client.Bytes[kind] = (long)((double)client.Bytes[kind] * census.Bytes[kind] / expectedBytes);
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
        .. _clients.Values.GroupBy(client => client.Name)
            .Select(shapes => (
                new Holder(Holder.ClientType, shapes.Key),
                shapes.Sum(client => client.Bytes.Sum()),
                shapes.MaxBy(client => client.Bytes.Sum())!.Address))
            .OrderByDescending(one => one.Item2)
            .Take(count),
    ];

    private static long LargestOf(StateCensus census) => census.Holders.Values.DefaultIfEmpty().Max();

    private sealed class Client
    {
        public long[] Bytes { get; } = new long[StateCensus.Kinds.Length];

        public string Name { get; set; } = "";

        public string Address { get; set; } = "";
    }
}
