using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster.Events;

/// <summary>
/// The recent events of the cluster, as one node knows them: its own, and those that heartbeats brought. Each broker
/// sends the active controller what is new to it, and is answered with what is new there. So all end up with all, and
/// no node's loss takes any away. Thread-safe.
/// </summary>
/// <param name="nodeId">This node.</param>
/// <param name="time">The clock.</param>
public sealed class EventList(int nodeId, TimeProvider time)
{
    /// <summary>So many events are kept.</summary>
    public const int CountMax = 256;

    /// <summary>So many of one kind and node, so that a flood pushes out only its own kind.</summary>
    public const int AlikeCountMax = 32;

    private const int TextLengthMax = 400;

    // A heartbeat has to stay small, whatever has happened.
    private const int SentCountMax = 32;

    private readonly Lock _gate = new();

    // Tells this list from that of the node's next run, whose arrivals are numbered from 1 again.
    private readonly long _id = NodeEnvironment.Current.Random.NextInt64(1, long.MaxValue);
    private readonly List<(long Arrival, NodeEvent Event)> _entries = [];
    private readonly Dictionary<string, long> _ownCounts = new(StringComparer.Ordinal);
    private long _lastArrival;

    // What this broker and the controller's list have of each other. The id is 0 for a controller without a list.
    private (long ListId, long ReadUpTo, long SentUpTo) _controller;

    /// <summary>The events, the oldest first.</summary>
    public IReadOnlyList<NodeEvent> Recent
    {
        get
        {
            lock (_gate)
            {
                return [.. _entries.Select(entry => entry.Event).OrderBy(one => one.TimeMs)];
            }
        }
    }

    /// <summary>How many events this node has had since its start, by kind.</summary>
    internal IReadOnlyList<KeyValuePair<string, long>> OwnCounts
    {
        get
        {
            lock (_gate)
            {
                return [.. _ownCounts];
            }
        }
    }

    /// <summary>Loggers that write as the given ones do, and add the lines that are marked as events here.</summary>
    public ILoggerFactory Listen(ILoggerFactory loggers) => new EventLoggers(loggers, this);

    /// <summary>Answers a broker's heartbeat, as the active controller.</summary>
    public void Exchange(BrokerHeartbeatRequest request, BrokerHeartbeatResponse response)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(response);
        if (request.EventListId < 0)
        {
            return;
        }

        lock (_gate)
        {
            foreach (var told in request.Events)
            {
                Keep(new(told.TimeMs, told.NodeId, (LogLevel)told.Level, told.Kind, told.Text));
            }

            response.EventListId = _id;
            response.EventsReadUpTo = Send(request.EventListId == _id ? request.EventsReadUpTo : 0, one =>
            {
                var entry = response.Events.Add();
                (entry.TimeMs, entry.NodeId, entry.Level) = (one.TimeMs, one.NodeId, (sbyte)one.Level);
                (entry.Kind, entry.Text) = (one.Kind, one.Text);
            });
        }
    }

    /// <summary>Something has happened on this node.</summary>
    internal void Add(LogLevel level, string kind, string text)
    {
        lock (_gate)
        {
            _ownCounts[kind] = _ownCounts.GetValueOrDefault(kind) + 1;
            var shown = text.Length > TextLengthMax ? string.Concat(text.AsSpan(0, TextLengthMax), "...") : text;
            Keep(new(time.GetUtcNow().ToUnixTimeMilliseconds(), nodeId, level, kind, shown));
        }
    }

    /// <summary>Puts what the controller lacks into a heartbeat.</summary>
    /// <returns>What <see cref="Take"/> needs.</returns>
    internal long Fill(BrokerHeartbeatRequest request)
    {
        lock (_gate)
        {
            (request.EventListId, request.EventsReadUpTo) = (_controller.ListId, _controller.ReadUpTo);
            return _controller.ListId == 0 ? 0 : Send(_controller.SentUpTo, one =>
            {
                var entry = request.Events.Add();
                (entry.TimeMs, entry.NodeId, entry.Level) = (one.TimeMs, one.NodeId, (sbyte)one.Level);
                (entry.Kind, entry.Text) = (one.Kind, one.Text);
            });
        }
    }

    /// <summary>Takes the answer to a heartbeat. Another controller than before is sent everything again.</summary>
    internal void Take(BrokerHeartbeatResponse response, long sentUpTo)
    {
        lock (_gate)
        {
            var isSame = response.EventListId == _controller.ListId;
            _controller = (response.EventListId, response.EventsReadUpTo, isSame ? sentUpTo : 0);
            foreach (var told in response.Events)
            {
                Keep(new(told.TimeMs, told.NodeId, (LogLevel)told.Level, told.Kind, told.Text));
            }
        }
    }

    private long Send(long after, Action<NodeEvent> send)
    {
        var upTo = after;
        foreach (var (arrival, one) in _entries.Where(entry => entry.Arrival > after).Take(SentCountMax))
        {
            send(one);
            upTo = arrival;
        }

        return upTo;
    }

    private void Keep(NodeEvent added)
    {
        if (_entries.Exists(entry => entry.Event == added))
        {
            return;
        }

        _entries.Add((++_lastArrival, added));
        var alike = _entries.FindAll(entry => entry.Event.NodeId == added.NodeId && entry.Event.Kind == added.Kind);
        var tooMany = alike.Count > AlikeCountMax ? alike : _entries.Count > CountMax ? _entries : null;
        if (tooMany is not null)
        {
            // All nodes drop the same one. Else they would go on handing each other what the other has dropped.
            _entries.Remove(tooMany
                .OrderBy(entry => (entry.Event.TimeMs, entry.Event.NodeId, entry.Event.Level))
                .ThenBy(entry => entry.Event.Kind + entry.Event.Text, StringComparer.Ordinal)
                .First());
        }
    }
}
