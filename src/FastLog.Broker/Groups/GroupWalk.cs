using FastLog.Coordination;

namespace FastLog.Broker.Groups;

/// <summary>Reads all groups of a broker while their shards go on answering requests.</summary>
internal static class GroupWalk
{
    /// <summary>Looks at each group with offsets or members, and holds its shard for that group only. The group may
    /// be gone by then.</summary>
    public static void LookAtEachGroup(this GroupCoordinator coordinator, Action<GroupShard, string> look)
    {
        List<string> ids = [];
        var id = "";
        Action<GroupShard> lookAtOne = shard => look(shard, id);
        foreach (var runner in coordinator.Shards.Runners)
        {
            ids.Clear();
            runner.Look(shard =>
            {
                ids.AddRange(shard.Offsets.Groups.Keys);
                ids.AddRange(shard.Groups.All.Select(group => group.Id).Where(one => shard.Offsets.Find(one) is null));
            });
            foreach (var next in ids)
            {
                id = next;
                runner.Look(lookAtOne);
            }
        }
    }
}
