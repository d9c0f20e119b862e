using System.Collections.Concurrent;

namespace FastLog.Platform;

/// <summary>Short pieces of work that one thread of the pool does in a row. Pooled.</summary>
internal sealed class WorkList : IThreadPoolWorkItem
{
    // So many short answers are sent in about the time that a second thread needs to wake up.
    private const int CountMin = 8;

    private static readonly ConcurrentQueue<WorkList> Spare = [];

    private readonly List<IThreadPoolWorkItem> _pieces = [];

    /// <summary>Hands work to the pool, in at most one list for each core.</summary>
    public static void QueueAll(ReadOnlySpan<IThreadPoolWorkItem> pieces)
    {
        if (pieces.IsEmpty)
        {
            return;
        }

        // In a simulation, the order of work must not depend on the machine.
        var coresCount = NodeEnvironment.Current.HasThreads ? Environment.ProcessorCount : 1;
        for (var listsCount = Math.Clamp(pieces.Length / CountMin, 1, coresCount); listsCount > 0; listsCount--)
        {
            var list = Spare.TryDequeue(out var spare) ? spare : new WorkList();
            list._pieces.AddRange(pieces[..(pieces.Length / listsCount)]);
            pieces = pieces[list._pieces.Count..];
            NodeEnvironment.Current.Queue(list);
        }
    }

    public void Execute()
    {
        _pieces.ForEach(static piece => piece.Execute());
        _pieces.Clear();
        Spare.Enqueue(this);
    }
}
