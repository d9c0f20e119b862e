using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Replication.Hosting;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <summary>The replicas of one topic that this broker has. Reads take no lock; the registry alone writes.</summary>
internal sealed class TopicReplicas(ReplicaList list)
{
    private Replica?[] _replicas = [];
    private LogOpening?[] _openings = [];

    /// <summary>What a replica starts with when its log is open. Only for who holds the registry's lock.</summary>
    public (TopicImage Topic, TopicSettings Settings, LogConfig Config) Newest { get; set; }

    /// <summary>Those that are here, by ascending index.</summary>
    public IEnumerable<Replica> All => Volatile.Read(ref _replicas).OfType<Replica>();

    /// <summary>Whether a new replica waits for its log.</summary>
    public bool IsBeingMade => Array.Exists(Volatile.Read(ref _openings), static opening => opening is { IsNew: true });

    public Replica? Find(int index) => At(Volatile.Read(ref _replicas), index);

    /// <summary>What a replica waits for that has no log yet.</summary>
    public LogOpening? FindOpening(int index) => At(Volatile.Read(ref _openings), index);

    /// <summary>Whether the topic has such a partition, with a replica here or not.</summary>
    public bool Contains(int index) => (uint)index < (uint)Volatile.Read(ref _replicas).Length;

    public void EnsureRoom(int partitionsCount)
    {
        if (partitionsCount - _replicas.Length is > 0 and var addedCount)
        {
            Volatile.Write(ref _openings, [.. _openings, .. new LogOpening?[addedCount]]);
            Volatile.Write(ref _replicas, [.. _replicas, .. new Replica?[addedCount]]);
        }
    }

    public void Set(int index, Replica? replica)
    {
        Invariant.Check(replica is null || _replicas[index] is null, "a replica is hosted once");
        if (Interlocked.Exchange(ref _replicas[index], replica) != replica)
        {
            list.NoteChange();
        }
    }

    public void SetOpening(int index, LogOpening? opening) => Volatile.Write(ref _openings[index], opening);

    private static T? At<T>(T?[] items, int index)
        where T : class => (uint)index < (uint)items.Length ? Volatile.Read(ref items[index]) : null;
}
