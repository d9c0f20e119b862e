using System.Runtime.InteropServices;

namespace FastLog.Storage;

/// <summary>
/// What this thread appends until the end of the scope goes to the flushers together, so that one round of each commits
/// it. Other threads' appends are committed meanwhile. Nothing in a scope may wait for a commit.
/// </summary>
public readonly ref struct OneCommit : IDisposable
{
    [ThreadStatic]
    private static KeptLogs? _kept;

    // Null within another scope, which hands over for both.
    private readonly KeptLogs? _opened;

    private OneCommit(KeptLogs kept) => (_opened, kept.IsOpen) = (kept.IsOpen ? null : kept, true);

    /// <summary>Begins a scope.</summary>
    public static OneCommit Begin() => new(_kept ??= new());

    /// <summary>Hands the logs over.</summary>
    public void Dispose() => _opened?.HandOver();

    internal static bool TryKeep(GroupCommitFlusher flusher, LogCommits log) => _kept?.TryAdd(flusher, log) == true;

    private sealed class KeptLogs
    {
        private readonly List<(GroupCommitFlusher? Flusher, LogCommits Log)> _all = [];
        private readonly List<LogCommits> _ofFlusher = [];

        public bool IsOpen { get; set; }

        public bool TryAdd(GroupCommitFlusher flusher, LogCommits log)
        {
            if (IsOpen)
            {
                _all.Add((flusher, log));
            }

            return IsOpen;
        }

        public void HandOver()
        {
            IsOpen = false;
            for (var left = CollectionsMarshal.AsSpan(_all); !left.IsEmpty; left = left[1..])
            {
                if (left[0].Flusher is { } flusher)
                {
                    HandOver(flusher, left);
                }
            }

            _all.Clear();
        }

        private void HandOver(GroupCommitFlusher flusher, Span<(GroupCommitFlusher? Flusher, LogCommits Log)> kept)
        {
            foreach (ref var one in kept)
            {
                if (one.Flusher == flusher)
                {
                    _ofFlusher.Add(one.Log);
                    one.Flusher = null;
                }
            }

            try
            {
                flusher.EnqueueAll(CollectionsMarshal.AsSpan(_ofFlusher));
            }
            finally
            {
                _ofFlusher.Clear();
            }
        }
    }
}
