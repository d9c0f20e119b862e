using FastLog.Coordination.Streams;

namespace FastLog.Coordination.Tests.Streams;

/// <summary>What the assignor promises, over random groups that change at random.</summary>
public sealed class StickyTaskAssignorTests
{
    [Fact]
    [Trait("Speed", "Slow")]
    public void Assignments_are_complete_even_and_sticky()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            List<TaskTaker> members = [];
            List<SubtopologyTasks> parts = [];
            var standbys = 0;
            for (var step = 0; step < 10; step++)
            {
                if (step == 0 || random.Next(5) == 0)
                {
                    standbys = random.Next(3);
                    parts = [.. Enumerable.Range(0, random.Next(4))
                        .Select(id => new SubtopologyTasks($"{id}", random.Next(1, 9), random.Next(3) > 0))];
                }

                members.RemoveAll(_ => random.Next(5) == 0);
                members.AddRange(Enumerable.Range(0, random.Next(1, 3))
                    .Select(index => new TaskTaker($"m{step}-{index}", $"p{random.Next(4)}", TaskSet.Empty)));
                var assigned = Assign(members, parts, standbys);
                var what = $"seed {seed}, step {step}";
                CheckActive(members, assigned, parts, what);
                CheckStandby(assigned, parts, standbys, what);
                Assert.True(assigned.SequenceEqual(Assign(assigned, parts, standbys)), $"{what}: moves without cause");
                members = assigned;
            }
        }
    }

    [Fact]
    public void A_task_whose_member_has_gone_goes_where_its_state_is()
    {
        var assigned = Assign(
            [
                new("cold", "p0", new TaskSet([new("0", 0)])),
                new("warm", "p1", new TaskSet([new("0", 1), new("0", 2, TaskRole.Standby)])),
            ],
            [new("0", 3, HasState: true)],
            standbys: 0);

        Assert.Equal(["0_0", "0_1 0_2"], assigned.Select(member => member.Previous.ToString()));
    }

    [Fact]
    public void Instances_and_members_get_some_of_every_subtopology()
    {
        List<SubtopologyTasks> parts = [new("0", 2, false), new("1", 2, false)];
        var alone = Assign([new("a", "p0", TaskSet.Empty)], parts, 0);
        var threads = Assign([.. "0011".Select((id, i) => new TaskTaker($"m{i}", $"p{id}", TaskSet.Empty))], parts, 0);

        Assert.Equal(
            ["0_0 1_0", "0_1 1_1"],
            Assign([.. alone, new("b", "p1", TaskSet.Empty)], parts, 0).Select(member => member.Previous.ToString()));
        Assert.Equal(["0_0", "1_0", "0_1", "1_1"], threads.Select(member => member.Previous.ToString()));
    }

    private static List<TaskTaker> Assign(List<TaskTaker> members, List<SubtopologyTasks> parts, int standbys)
    {
        var assigned = StickyTaskAssignor.Assign(members, parts, standbys);
        return members.ConvertAll(member => member with { Previous = assigned[member.Id] });
    }

    private static List<StreamsTask> Of(TaskTaker member, TaskRole role) =>
        [.. member.Previous.Tasks.Where(task => task.Role == role)];

    private static List<StreamsTask> TasksOf(IEnumerable<SubtopologyTasks> parts) =>
        [.. parts.SelectMany(part => Enumerable.Range(0, part.TasksCount), (part, i) => new StreamsTask(part.Id, i))];

    private static void CheckActive(
        List<TaskTaker> before, List<TaskTaker> after, List<SubtopologyTasks> parts, string what)
    {
        var tasks = TasksOf(parts);
        var active = after.ConvertAll(member => Of(member, TaskRole.Active));
        Assert.True(tasks.SequenceEqual(active.SelectMany(own => own).Order()), $"{what}: not each task once");
        Assert.True(active.Max(own => own.Count) - active.Min(own => own.Count) <= 1, $"{what}: uneven");

        var (share, extras) = Math.DivRem(tasks.Count, after.Count);
        var had = before.ConvertAll(member => Of(member, TaskRole.Active).FindAll(tasks.Contains));
        var keepable = had.Sum(own => Math.Min(own.Count, share))
            + Math.Min(extras, had.Count(own => own.Count > share));
        Assert.True(keepable == had.Zip(active).Sum(pair => pair.First.Count(pair.Second.Contains)), $"{what}: moves");
    }

    private static void CheckStandby(List<TaskTaker> members, List<SubtopologyTasks> parts, int standbys, string what)
    {
        var processes = members.GroupBy(member => member.ProcessId).ToDictionary(
            process => process.Key,
            process => process.SelectMany(member => member.Previous.Tasks, (_, task) => task.AsActive).ToList());
        Assert.True(processes.Values.All(own => own.Distinct().Count() == own.Count), $"{what}: twice in an instance");
        var expected = TasksOf(parts.Where(part => part.HasState))
            .SelectMany(task => Enumerable.Repeat(task.AsStandby, Math.Min(standbys, processes.Count - 1)));
        Assert.True(
            expected.SequenceEqual(members.SelectMany(member => Of(member, TaskRole.Standby)).Order()),
            $"{what}: wrong standby tasks");
        var betterPlaces =
            from holder in members
            from task in Of(holder, TaskRole.Standby)
            from other in members
            where other.Previous.Count + 1 < holder.Previous.Count
                && (other.ProcessId == holder.ProcessId || !processes[other.ProcessId].Contains(task.AsActive))
            select other;
        Assert.False(betterPlaces.Any(), $"{what}: a standby task could go to a member with less to do");
    }
}
