using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Security.Authorization;

namespace FastLog.Hosting.Mirrors;

/// <summary>Lets the ACLs of applications follow a mirror's source. Those that administer the source stay there, and
/// those that were made here are never deleted.</summary>
/// <param name="link">The clusters.</param>
public sealed class AclSync(MirrorLink link)
{
    private const int CreationsAtOnceMax = 1_000;

    /// <summary>The source's ACLs that follow, and this cluster's.</summary>
    /// <exception cref="KafkaException">One side refuses, or only the source has an authorizer.</exception>
    public async Task<(List<AclBinding> Source, IReadOnlyList<AclBinding> Here)> ReadAsync(
        Func<string, bool> isFollowed, CancellationToken cancellationToken)
    {
        var all = await MirrorLink.IfSecuredAsync(link.Source.DescribeAclsAsync(new(), cancellationToken))
            .ConfigureAwait(false);
        if (all is null)
        {
            return ([], []);
        }

        var source = all.Where(acl => Follows(acl, isFollowed)).ToList();
        var reading = link.Here.DescribeAclsAsync(new(), cancellationToken);
        return (source, source.Count > 0
            ? await reading.ConfigureAwait(false)
            : await MirrorLink.IfSecuredAsync(reading).ConfigureAwait(false) ?? []);
    }

    /// <summary>Creates and deletes ACLs once.</summary>
    public async Task<List<string>> FollowAsync(MirrorView view, CancellationToken cancellationToken)
    {
        if (!view.Settings.Acls)
        {
            return [];
        }

        // The patterns say only what is added: a topic that they no longer choose goes on copying.
        var mirrored = view.Mirror.Topics.Select(topic => topic.Name).ToHashSet();
        var (source, here) = await ReadAsync(
            topic => mirrored.Contains(topic) || view.Settings.Selects(topic), cancellationToken).ConfigureAwait(false);
        var (added, removed) = Plan(source, here, view);
        if (added.Exists(acl => !Follows(acl, mirrored.Contains)))
        {
            // The source's users get no rights on a topic of this cluster that only has the same name.
            // Denials follow, because wildcards do.
            var own = (await link.Here.ListTopicsAsync(cancellationToken).ConfigureAwait(false))
                .Select(topic => topic.Name).Except(mirrored).ToHashSet();
            added.RemoveAll(
                acl => acl.Permission == AclPermissionType.Allow && TopicOf(acl) is { } topic && own.Contains(topic));
        }

        foreach (var some in added.Chunk(CreationsAtOnceMax))
        {
            // Noted first: an ACL that nobody remembers would never be taken back.
            await link.NoteAsync(some.Select(acl => MirrorNotes.Acls.Set($"{acl}")), cancellationToken)
                .ConfigureAwait(false);
            await link.Here.CreateAclsAsync(some, cancellationToken).ConfigureAwait(false);
        }

        foreach (var acl in removed)
        {
            await link.Here.DeleteAclsAsync(AclFilter.Exactly(acl), cancellationToken).ConfigureAwait(false);
            await link.NoteAsync([MirrorNotes.Acls.Set($"{acl}", null)], cancellationToken).ConfigureAwait(false);
        }

        return [];
    }

    /// <summary>What to create and to delete. Denials come first and go last.</summary>
    private static (List<AclBinding> Added, IEnumerable<AclBinding> Removed) Plan(
        List<AclBinding> source, IReadOnlyList<AclBinding> here, MirrorView view)
    {
        var (made, switched) = (MirrorNotes.Acls.Of(view.Mirror), MirrorNotes.Switched.Of(view.Mirror));
        return (
            [.. source.Except(here).Where(IsOpen).OrderByDescending(IsDenial)],
            here.Except(source).Where(acl => IsOpen(acl) && made.ContainsKey($"{acl}")).OrderBy(IsDenial));

        bool IsOpen(AclBinding acl) => Follows(acl, topic => !switched.ContainsKey(topic));

        static bool IsDenial(AclBinding acl) => acl.Permission == AclPermissionType.Deny;
    }

    private static bool Follows(AclBinding acl, Func<string, bool> isFollowed) => TopicOf(acl) is { } topic
        ? isFollowed(topic)
        : acl.ResourceType is AclResourceType.Topic or AclResourceType.Group or AclResourceType.TransactionalId;

    private static string? TopicOf(AclBinding acl) =>
        acl is { ResourceType: AclResourceType.Topic, PatternType: AclPatternType.Literal }
        && acl.ResourceName != AclBinding.Wildcard ? acl.ResourceName : null;
}
