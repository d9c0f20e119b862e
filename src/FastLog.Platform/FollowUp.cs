using System.Runtime.InteropServices;
using FastLog.Platform;

namespace FastLog.Records;

/// <summary>
/// Lets a thread do the first piece of work that it gives rise to, once it is through with its own. Waking a thread of
/// the pool costs more than sending a short answer. All further pieces go to the pool then, so the thread is soon back.
/// They go together: a round of commits that completes 100 requests wakes one thread for each core, at most.
/// <para>A request that was woken takes longer than an answer, so a thread offers itself for those separately.</para>
/// </summary>
public readonly ref struct FollowUp : IDisposable
{
    private const int WokenCountMax = 4;

    [ThreadStatic]
    private static TakenWork? _answers;

    [ThreadStatic]
    private static TakenWork? _woken;

    // Null inside of another offer of the same kind.
    private readonly TakenWork? _opened;

    private FollowUp(TakenWork taken) => (_opened, taken.IsOpen) = (taken.IsOpen ? null : taken, true);

    /// <summary>Offers this thread until <see cref="Dispose"/>, where it must hold no lock. The work waits along
    /// with the thread, so <see cref="HandOver"/> should come before a wait.</summary>
    public static FollowUp Offer() => new(_answers ??= new(countMax: 1));

    /// <summary>Has work done soon, but never inside this call. The work must be short, and neither wait nor
    /// throw.</summary>
    public static void Queue(IThreadPoolWorkItem work)
    {
        if (_answers is not { IsOpen: true } answers)
        {
            NodeEnvironment.Current.Queue(work);
        }
        else if (!answers.TryTake(work))
        {
            answers.LeftAnswers.Add(work);
        }
    }

    /// <summary>Gives the pool what this thread's offer has left to it so far. The caller may hold locks.</summary>
    public static void HandOver() => _answers?.HandOver();

    /// <summary>Ends the offer and does the work that was taken.</summary>
    public void Dispose() => _opened?.Close();

    /// <summary>
    /// Offers a thread that watches sockets for the few requests that it wakes, such as the fetches of two followers
    /// after a produce. A thread of the pool takes none: a connection that receives without a pause moves there, so
    /// under load the woken requests spread over all cores.
    /// </summary>
    public static FollowUp OfferForWoken() =>
        NodeEnvironment.Current.IsOnPool ? default : new(_woken ??= new(WokenCountMax));

    /// <summary>Has work done when this thread's offer ends, however many pieces it has taken. It suits the few short
    /// steps that should come after all that the thread has done.</summary>
    public static void QueueBrief(IThreadPoolWorkItem work)
    {
        if (_answers is { IsOpen: true } answers)
        {
            answers.TakeBrief(work);
        }
        else
        {
            NodeEnvironment.Current.Queue(work);
        }
    }

    /// <summary>Has a request that waited served soon, but never inside this call. Within a round of commits it starts
    /// after that round, so that a fetch finds all of its partitions moved.</summary>
    public static void QueueWoken(IThreadPoolWorkItem request)
    {
        if (_woken is { IsOpen: true } woken && woken.TryTake(request))
        {
            return;
        }

        if (_answers is { IsOpen: true } answers)
        {
            answers.LeftRequests.Add(request);
        }
        else
        {
            NodeEnvironment.Current.Queue(request);
        }
    }

    private sealed class TakenWork(int countMax)
    {
        private readonly Queue<IThreadPoolWorkItem> _pieces = new(countMax);
        private int _count;

        public bool IsOpen { get; set; }

        /// <summary>Short work for the pool.</summary>
        public List<IThreadPoolWorkItem> LeftAnswers { get; } = [];

        /// <summary>Longer work for the pool, of which each piece may need a core.</summary>
        public List<IThreadPoolWorkItem> LeftRequests { get; } = [];

        public bool TryTake(IThreadPoolWorkItem work)
        {
            if (_count == countMax)
            {
                return false;
            }

            _pieces.Enqueue(work);
            _count++;
            return true;
        }

        public void TakeBrief(IThreadPoolWorkItem work) => _pieces.Enqueue(work);

        public void HandOver()
        {
            WorkList.QueueAll(CollectionsMarshal.AsSpan(LeftAnswers));
            LeftAnswers.Clear();
            LeftRequests.ForEach(static request => NodeEnvironment.Current.Queue(request));
            LeftRequests.Clear();
        }

        public void Close()
        {
            (IsOpen, _count) = (false, 0);
            HandOver();
            while (_pieces.TryDequeue(out var work))
            {
                // The work may serve any partition, so it must not wait even for this thread's own disk.
                using var access = DiskAccess.None();
                work.Execute();
            }
        }
    }
}
