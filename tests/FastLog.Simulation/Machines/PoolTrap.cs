using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace FastLog.Simulation.Machines;

/// <summary>
/// Catches the work that .NET itself hands to the pool: continuations of tasks and semaphores, callbacks of
/// <c>CancelAsync</c>, and continuations that find the stack too deep. No public hook sees these after
/// <c>ConfigureAwait(false)</c>. But they all go to the thread's local queue if it has one, so the trap gives the
/// thread a queue that the pool does not know of. It names private members of the runtime; if a new runtime changes
/// them, <c>SimulatedEnvironmentTests</c> fails.
/// </summary>
internal sealed class PoolTrap
{
    private const BindingFlags Any =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;

    private static readonly Type Locals = Type.GetType("System.Threading.ThreadPoolWorkQueueThreadLocals", true)!;
    private static readonly FieldInfo OfThread = Locals.GetField("threadLocals", Any)!;
    private static readonly Func<object?, object?> Exchange = CompileExchange();

    private static readonly Action<Task, Thread> ExecuteTask =
        typeof(Task).GetMethod("ExecuteDirectly", Any)!.CreateDelegate<Action<Task, Thread>>();

    // Its constructor would tell the pool, whose threads would then steal the work.
    private readonly object _locals = RuntimeHelpers.GetUninitializedObject(Locals);
    private readonly Steal _steal;

    public PoolTrap()
    {
        GC.SuppressFinalize(_locals);
        var field = Locals.GetField("workStealingQueue", Any)!;
        var queue = Activator.CreateInstance(field.FieldType, nonPublic: true)!;
        field.SetValue(_locals, queue);
        _steal = field.FieldType.GetMethod("TrySteal", Any)!.CreateDelegate<Steal>(queue);

        // On a machine with many cores, work for the global queue goes through these.
        var pool = typeof(ThreadPool).GetField("s_workQueue", Any)!.GetValue(null)!;
        Locals.GetField("workQueue", Any)!.SetValue(_locals, pool);
        Locals.GetField("assignedGlobalWorkItemQueue", Any)!
            .SetValue(_locals, pool.GetType().GetField("workItems", Any)!.GetValue(pool));
    }

    private delegate object? Steal(ref bool wasMissed);

    /// <summary>Gives the thread back what <see cref="Set"/> returned.</summary>
    public static void Restore(object? before) => Exchange(before);

    /// <summary>Catches this thread's work from now on.</summary>
    public object? Set() => Exchange(_locals);

    /// <summary>The oldest work that was caught; null when there is none.</summary>
    public Action? Take()
    {
        var wasMissed = false;
        return _steal(ref wasMissed) is { } work ? ToAction(work) : null;
    }

    private static Action ToAction(object work) =>
        work is Task task ? () => ExecuteTask(task, Thread.CurrentThread) : ((IThreadPoolWorkItem)work).Execute;

    private static Func<object?, object?> CompileExchange()
    {
        var (next, before) = (Expression.Parameter(typeof(object)), Expression.Variable(typeof(object)));
        var field = Expression.Field(null, OfThread);
        var body = Expression.Block(
            [before],
            Expression.Assign(before, field),
            Expression.Assign(field, Expression.Convert(next, Locals)),
            before);
        return Expression.Lambda<Func<object?, object?>>(body, next).Compile();
    }
}
