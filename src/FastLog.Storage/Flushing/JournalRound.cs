using System.Runtime.ExceptionServices;

namespace FastLog.Storage.Flushing;

/// <summary>What has become of a <see cref="JournalRound"/>.</summary>
internal enum RoundState
{
    /// <summary>It has its place and its sequences, and nothing of it is written.</summary>
    Planned,

    /// <summary>Its own sync has returned. That is no promise yet, because a round before it may still be torn.
    /// </summary>
    Synced,

    /// <summary>It and all rounds before it are synced, so it may be acknowledged.</summary>
    Durable,

    /// <summary>The disk had no space for it, or for a round before it.</summary>
    Refused,

    /// <summary>It, or a round before it, has failed for good.</summary>
    Failed,
}

/// <summary>
/// The entries that the journal writes and syncs together. Its owner uses it again once
/// <see cref="CommitJournal.TryEnd"/> has returned.
/// </summary>
internal sealed class JournalRound
{
    private volatile RoundState _state = RoundState.Durable;

    public List<Entry> Entries { get; } = [];

    /// <summary>The lane that writes it, until it is durable or has failed.</summary>
    public JournalLane? Lane { get; set; }

    /// <summary>The sequence that follows its last entry.</summary>
    public long EndSequence { get; set; }

    public RoundState State
    {
        get => _state;
        set => _state = value;
    }

    public ExceptionDispatchInfo? Failure { get; set; }

    /// <summary>Held while the round is written and synced.</summary>
    public Lock Running { get; } = new();

    /// <summary>An entry whose bytes are not copied yet.</summary>
    /// <param name="Log">Its log.</param>
    /// <param name="Folder">The log's folder when the entry got its place. A deletion may rename it.</param>
    /// <param name="Flush">Its records; null for a <see cref="JournalEntryKind.Forget"/>.</param>
    internal record struct Entry(LogCommits Log, string Folder, PendingFlush? Flush)
    {
        private readonly int _nameLength = Path.GetFileName(Folder.AsSpan()).Length;
        private readonly int _recordBytes = Flush?.SizeInBytes ?? 0;

        public readonly ReadOnlySpan<char> Name => Folder.AsSpan(^_nameLength);

        public readonly int SizeInBytes => JournalEntry.SizeOf(_nameLength, _recordBytes);

        /// <summary>False if the log has lost its segment before the records were copied.</summary>
        public bool IsWritten { get; set; }
    }
}
