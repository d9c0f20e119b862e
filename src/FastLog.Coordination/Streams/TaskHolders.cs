using FastLog.Coordination.Consumer;

namespace FastLog.Coordination.Streams;

/// <summary>
/// What the other members keep one member from having: a task is active once in a group, and an instance has it in one
/// role only, since its members share the directory of the task's state.
/// </summary>
internal sealed class TaskHolders(StreamsGroupState group, StreamsMember member) : IHolders<TaskSet>
{
    public TaskSet FreeOf(TaskSet wanted)
    {
        var free = wanted.Tasks.ToBuilder();
        foreach (var other in group.Members.Values.Where(other => other.Id != member.Id).TakeWhile(_ => free.Count > 0))
        {
            var isSameProcess = other.Metadata.ProcessId == member.Metadata.ProcessId;
            foreach (var task in other.Current.Held.Tasks)
            {
                if (isSameProcess || task.Role == TaskRole.Active)
                {
                    free.Remove(task.AsActive);
                }

                if (isSameProcess)
                {
                    free.Remove(task.AsStandby);
                }
            }
        }

        return new TaskSet(free.ToImmutable());
    }
}
