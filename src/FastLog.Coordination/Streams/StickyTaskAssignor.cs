namespace FastLog.Coordination.Streams;

/// <summary>A member as the assignor sees it.</summary>
/// <param name="Id">Its id.</param>
/// <param name="ProcessId">Its instance.</param>
/// <param name="Previous">Its part of the last target assignment.</param>
internal readonly record struct TaskTaker(string Id, string ProcessId, TaskSet Previous);

/// <summary>
/// Decides who is to have which tasks. The members' active tasks differ in number by one at most, and as few of them
/// move as that allows. One that moves goes where its state is, if there is room. No instance has a task twice, and
/// standby tasks go to those who have least to do.
/// </summary>
internal sealed class StickyTaskAssignor
{
    private readonly List<Seat> _seats = [];
    private readonly ILookup<StreamsTask, Seat> _previous;
    private readonly int _processesCount;

    private StickyTaskAssignor(IReadOnlyList<TaskTaker> members)
    {
        foreach (var together in members.GroupBy(member => member.ProcessId))
        {
            var process = new Process();
            process.Seats.AddRange(together.Select(member => new Seat(member, process)));
            _seats.AddRange(process.Seats);
            _processesCount++;
        }

        _previous = _seats.SelectMany(seat => seat.Member.Previous.Tasks, (seat, task) => (Seat: seat, Task: task))
            .ToLookup(pair => pair.Task, pair => pair.Seat);
    }

    /// <summary>The tasks of every member, by its id.</summary>
    /// <param name="members">The members; their order breaks ties.</param>
    /// <param name="subtopologies">The tasks.</param>
    /// <param name="standbyReplicas">Standby tasks for each task with state, as far as there are instances.</param>
    public static Dictionary<string, TaskSet> Assign(
        IReadOnlyList<TaskTaker> members, IReadOnlyList<SubtopologyTasks> subtopologies, int standbyReplicas)
    {
        var assignor = new StickyTaskAssignor(members);
        if (members.Count > 0)
        {
            assignor.AssignActive(TasksOf(subtopologies));
            assignor.AssignStandby(TasksOf(subtopologies.Where(part => part.HasState)), standbyReplicas);
        }

        return assignor._seats.ToDictionary(seat => seat.Member.Id, seat => new TaskSet(seat.Tasks));
    }

    private static List<StreamsTask> TasksOf(IEnumerable<SubtopologyTasks> subtopologies) =>
    [
        .. subtopologies.SelectMany(
            part => Enumerable.Range(0, part.TasksCount), (part, partition) => new StreamsTask(part.Id, partition)),
    ];

    private static Seat? LeastLoaded(IEnumerable<Seat> seats) =>
        seats.MinBy(seat => (seat.Tasks.Count, seat.Process.Load));

    private void AssignActive(List<StreamsTask> tasks)
    {
        var (share, extrasCount) = Math.DivRem(tasks.Count, _seats.Count);

        // By partition, so that a member who has too many gives up some of each subtopology.
        var open = tasks.OrderBy(task => task.Partition).ToList();
        Place(task => _previous[task]);
        Place(task => _previous[task.AsStandby]);
        Place(task => _previous[task].Concat(_previous[task.AsStandby]).SelectMany(seat => seat.Process.Seats));

        // By subtopology, so that each is dealt out evenly.
        open.Sort();
        Place(_ => _seats);

        bool HasRoom(Seat seat) => seat.Tasks.Count < share || (seat.Tasks.Count == share && extrasCount > 0);

        void Place(Func<StreamsTask, IEnumerable<Seat>> candidatesOf) => open.RemoveAll(task =>
        {
            if (LeastLoaded(candidatesOf(task).Where(HasRoom)) is not { } seat)
            {
                return false;
            }

            extrasCount -= seat.Tasks.Count == share ? 1 : 0;
            seat.Take(task);
            return true;
        });
    }

    private void AssignStandby(List<StreamsTask> tasks, int replicas)
    {
        var copiesCount = Math.Min(replicas, _processesCount - 1);
        var copies = tasks.SelectMany(task => Enumerable.Repeat(task.AsStandby, copiesCount)).ToList();
        var holders = new Seat?[copies.Count];
        for (var i = 0; i < copies.Count; i++)
        {
            var copy = copies[i];
            holders[i] = _previous[copy].Concat(_previous[copy.AsActive]).FirstOrDefault(seat => seat.MayTake(copy));
            holders[i]?.Take(copy);
        }

        // Places the other copies, then moves copies until no move makes two members more even.
        for (var hasMoved = true; hasMoved;)
        {
            hasMoved = false;
            for (var i = 0; i < copies.Count; i++)
            {
                var (copy, holder) = (copies[i], holders[i]);
                holder?.Drop(copy);
                var least = LeastLoaded(_seats.Where(seat => seat.MayTake(copy)))!;
                var next = holder is not null && holder.Tasks.Count <= least.Tasks.Count ? holder : least;
                next.Take(copy);
                hasMoved |= next != holder;
                holders[i] = next;
            }
        }
    }

    /// <summary>An instance of the application.</summary>
    private sealed class Process
    {
        public List<Seat> Seats { get; } = [];

        /// <summary>The tasks of all its members, each as an active one.</summary>
        public HashSet<StreamsTask> Tasks { get; } = [];

        public double Load => (double)Tasks.Count / Seats.Count;
    }

    /// <summary>A member with what it was given so far.</summary>
    private sealed class Seat(TaskTaker member, Process process)
    {
        public TaskTaker Member => member;

        public Process Process => process;

        public HashSet<StreamsTask> Tasks { get; } = [];

        public bool MayTake(StreamsTask task) => !process.Tasks.Contains(task.AsActive);

        public void Take(StreamsTask task)
        {
            Tasks.Add(task);
            process.Tasks.Add(task.AsActive);
        }

        public void Drop(StreamsTask task)
        {
            Tasks.Remove(task);
            process.Tasks.Remove(task.AsActive);
        }
    }
}
