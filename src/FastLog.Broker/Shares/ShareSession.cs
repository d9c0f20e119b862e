using FastLog.Cluster.Node;
using FastLog.Coordination.Share;
using FastLog.Metadata.Images;
using FastLog.Network;

namespace FastLog.Broker.Shares;

/// <summary>What a broker keeps of one member of a share group between its requests.</summary>
public sealed class ShareSession(string groupId, string memberId)
{
    /// <summary>How many partitions a session may have.</summary>
    public const int PartitionsMax = 10_000;

    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<SharePartitionKey, SessionSharePartition> _partitions = [];
    private MetadataImage? _image;
    private int _lockDurationMs;
    private int _first;

    public string GroupId => groupId;

    public string MemberId => memberId;

    /// <summary>The epoch that the next request must have.</summary>
    public int NextEpoch { get; set; }

    /// <summary>The connection of its last request. The session ends with it.</summary>
    public Connection? Connection { get; set; }

    /// <summary>The most partitions that its client has taken room for.</summary>
    public int AdmittedCount { get; set; }

    /// <summary>Whether its last fetch asked for read_committed as the group's default.</summary>
    public bool PrefersCommitted { get; set; }

    public Task Closed => _closed.Task;

    public bool IsClosed => Closed.IsCompleted;

    public void Close() => _closed.TrySetResult();

    /// <summary>How long the member's locks last. Every answer says it, so it is read once per image.</summary>
    public int LockDurationMsOn(IBrokerNode node)
    {
        lock (_partitions)
        {
            if (!ReferenceEquals(_image, node.Image))
            {
                _image = node.Image;
                _lockDurationMs = node.LiveConfig.ShareSettingsIn(_image, groupId).LockDurationMs;
            }

            return _lockDurationMs;
        }
    }

    /// <summary>Adds and forgets partitions.</summary>
    /// <returns>All, with another one first each time so that none starves; null when they are too many.</returns>
    public SessionSharePartition[]? Update(
        IEnumerable<SharePartitionKey> added, IEnumerable<SharePartitionKey> forgotten)
    {
        lock (_partitions)
        {
            foreach (var key in added.Where(key => !_partitions.ContainsKey(key)))
            {
                if (_partitions.Count == PartitionsMax)
                {
                    return null;
                }

                _partitions[key] = new SessionSharePartition(key);
            }

            foreach (var key in forgotten)
            {
                _partitions.Remove(key);
            }

            _first = _first + 1 < _partitions.Count ? _first + 1 : 0;
            return [.. _partitions.Values.Skip(_first), .. _partitions.Values.Take(_first)];
        }
    }
}

/// <summary>A partition that a session fetches from.</summary>
public sealed class SessionSharePartition(SharePartitionKey key)
{
    public SharePartitionKey Key => key;

    /// <summary>What serves it; null before the first fetch and after an error.</summary>
    public OpenedSharePartition? Opened { get; set; }
}

/// <summary>A share partition, which a session takes nothing from until its state is confirmed.</summary>
public sealed record OpenedSharePartition(LedSharePartition Led, Task Confirmed);
