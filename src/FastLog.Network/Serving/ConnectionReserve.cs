using System.Net;

namespace FastLog.Network;

/// <summary>
/// The connections beyond the limit that are kept for nodes and operators. Who connects is known only from its
/// requests, so anybody gets in on trial. A client is closed as soon as it is known as one, and an unknown peer when
/// its place is needed.
/// </summary>
internal sealed class ConnectionReserve
{
    /// <summary>How many connections it has. Those that trials and operators cannot take are for nodes.</summary>
    public const int Count = 384;

    /// <summary>How many of them may be on trial.</summary>
    public const int TrialsCount = 128;

    /// <summary>How many of them operators may have.</summary>
    public const int OperatorsCount = 64;

    // A trial may cost a TLS handshake, and clients that are turned away come again and again.
    private const int RetrialsPerSecondMax = 100;
    private const int RememberedSeconds = 10;

    private readonly Lock _gate = new();
    private readonly Connection?[] _onTrial = new Connection?[TrialsCount];
    private readonly List<Connection> _ofOperators = [];
    private readonly HashSet<IPAddress> _turnedAway = [];
    private int _next;
    private int _retrialsCount;
    private int _seconds;

    /// <summary>Whether an address gets a trial now. One that has sent no client of late always does.</summary>
    public bool MayTry(IPAddress address)
    {
        lock (_gate)
        {
            return !_turnedAway.Contains(address) || _retrialsCount++ < RetrialsPerSecondMax;
        }
    }

    /// <summary>Begins a trial, and ends the oldest one if that is still undecided.</summary>
    public void Add(Connection connection)
    {
        Connection? oldest;
        lock (_gate)
        {
            (oldest, _onTrial[_next]) = (_onTrial[_next], connection);
            _next = (_next + 1) % _onTrial.Length;
        }

        if (oldest is { Kind: PeerKind.Unknown, IsClosed: false })
        {
            oldest.TurnAway();
        }
    }

    /// <summary>Keeps the connection of an operator. Applications leak admin clients, so the oldest makes room.
    /// </summary>
    public void KeepOperator(Connection connection)
    {
        Connection? oldest = null;
        lock (_gate)
        {
            _ofOperators.RemoveAll(one => one.IsClosed);
            _ofOperators.Add(connection);
            if (_ofOperators.Count > OperatorsCount)
            {
                oldest = _ofOperators[0];
                _ofOperators.RemoveAt(0);
            }
        }

        oldest?.TurnAway();
    }

    /// <summary>Notes where a client came from that was on trial.</summary>
    public void NoteTurnedAway(IPAddress address)
    {
        lock (_gate)
        {
            _turnedAway.Add(address);
        }
    }

    /// <summary>To be called once a second.</summary>
    public void Tick()
    {
        lock (_gate)
        {
            _retrialsCount = 0;
            if (++_seconds % RememberedSeconds == 0)
            {
                _turnedAway.Clear();
            }
        }
    }
}
