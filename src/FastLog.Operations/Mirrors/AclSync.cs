using FastLog.Client;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Operations.Mirrors;

/// <summary>Reads the ACLs of both sides, and makes the changes that <see cref="AclRules"/> finds.</summary>
/// <param name="link">The clusters.</param>
/// <param name="isCopying">Whether a topic is still copied. It is asked right before each change.</param>
public sealed class AclSync(MirrorLink link, Func<string, bool> isCopying)
{
    private const int CreationsAtOnceMax = 1_000;

    private SourceCopies _copiesBefore = SourceCopies.None;

    /// <summary>The source's ACLs that follow, and this cluster's. Both are empty if the source has no authorizer.
    /// </summary>
    /// <exception cref="KafkaException">One side refuses, or only the source has an authorizer.</exception>
    public async Task<(List<AclBinding> Source, IReadOnlyList<AclBinding> Here)> ReadAsync(
        Func<string, bool> isFollowed, CancellationToken cancellationToken)
    {
        // This cluster comes first. Otherwise an ACL that a promotion revokes in between would seem to be missing.
        var here = await MirrorLink.IfSecuredAsync(link.Here.DescribeAclsAsync(new(), cancellationToken))
            .ConfigureAwait(false);
        var all = await MirrorLink.IfSecuredAsync(link.Source.DescribeAclsAsync(new(), cancellationToken))
            .ConfigureAwait(false);
        var source = all?.Where(acl => AclRules.Follows(acl, isFollowed)).ToList();
        return source is { Count: > 0 } && here is null
            ? throw new KafkaException(
                ErrorCode.SecurityDisabled, "the source has ACLs, but authorizer.class.name is not set here")
            : (source ?? [], source is null ? [] : here ?? []);
    }

    public async Task<Comparison> CompareAsync(MirrorView view, CancellationToken cancellationToken)
    {
        if (!view.Settings.Acls)
        {
            return Comparison.Of();
        }

        var copied = view.Mirror.Topics.Where(topic => topic.IsCopying).Select(topic => topic.Name).ToHashSet();
        var (source, here) = await ReadAsync(
            topic => copied.Contains(topic) || view.Settings.Selects(topic), cancellationToken).ConfigureAwait(false);

        // A mirror at the source notes an ACL before it creates it, and until it has deleted it. So an ACL that it had
        // at the reading is noted before or after. The look before covers a broker whose metadata is a moment older.
        var after = view.Copies == SourceCopies.None || view.Copies.Notices.Count > 0
            ? view.Copies
            : await SourceCopies.ReadAsync(link, cancellationToken).ConfigureAwait(false);
        SourceCopies[] looks = [_copiesBefore, view.Copies, after];
        _copiesBefore = after;
        var (residents, unread) = await FindResidentsAsync(view, copied, [.. source, .. here], cancellationToken)
            .ConfigureAwait(false);
        var (differences, notes) = new AclRules(view, residents)
            .Compare(source, here, acl => looks.Any(copies => copies.IsFromHere(acl)));
        differences.AddRange(unread);
        return new Comparison(differences, ApplyAsync);

        async Task<List<Difference>> ApplyAsync()
        {
            await link.NoteAsync(notes, cancellationToken).ConfigureAwait(false);
            var left = differences.FindAll(one => one is not AclDifference);
            foreach (var some in differences.OfType<AclDifference>().GroupBy(one => one.Rank).OrderBy(rank => rank.Key)
                .SelectMany(rank => rank.Chunk(CreationsAtOnceMax)))
            {
                if (!copied.All(isCopying))
                {
                    return [.. left, new(
                        "a promotion or failover has changed which cluster controls the ACLs", DifferenceKind.Pending)];
                }

                var changing = some[0].IsAtSource
                    ? CreateAsync(some, view.Copies, cancellationToken)
                    : MirrorLink.ForEachAsync(some, one => DeleteAsync(one, cancellationToken), cancellationToken);
                left.AddRange(Difference.Of(await changing.ConfigureAwait(false)));
            }

            return left;
        }
    }

    /// <summary>Why a list of transactional ids may lack some; null if it is complete. Brokers leave out those of a
    /// partition without a leader, or with a new one, and do not say so.</summary>
    /// <param name="before">The partitions of the coordinators' topic before the listing.</param>
    /// <param name="after">The same after it.</param>
    public static string? FindGap(IReadOnlyList<PartitionMetadata> before, IReadOnlyList<PartitionMetadata> after) => (
        from partition in after
        where partition.LeaderId < 0
            || (before.ElementAtOrDefault(partition.Index) ?? partition).LeaderId != partition.LeaderId
        select $"{InternalTopics.TransactionState}-{partition.Index} "
            + (partition.LeaderId < 0 ? "has no leader" : "has just changed its leader")).FirstOrDefault();

    /// <returns>A cluster's transactional ids, and whether it shows the topic that proves them complete.</returns>
    private static async Task<(HashSet<string> Ids, bool IsProven)> ListProducersAsync(
        AdminClient admin, string side, CancellationToken cancellationToken)
    {
        var before = await PartitionsAsync().ConfigureAwait(false);
        var listed = await admin.ListTransactionsAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        var after = await PartitionsAsync().ConfigureAwait(false);
        if (FindGap(before ?? [], after ?? []) is { } gap)
        {
            throw new KafkaException(ErrorCode.CoordinatorNotAvailable, $"{side}, {gap}");
        }

        return ([.. listed.Select(one => one.TransactionalId)], after is not null);

        Task<IReadOnlyList<PartitionMetadata>?> PartitionsAsync() =>
            InternalTopics.PartitionsAsync(admin, InternalTopics.TransactionState, cancellationToken);
    }

    /// <summary>The grants on one type of resources that the mirror has made here.</summary>
    private static List<AclBinding> BroughtOf(MirrorView view, List<AclBinding> acls, AclResourceType type)
    {
        var noted = MirrorNotes.Acls.Of(view.Mirror);
        return acls.FindAll(acl => acl.ResourceType == type && AclScope.IsGrant(acl) && noted.ContainsKey($"{acl}"));
    }

    private static async Task NameFailureAsync(AclDifference difference, Task changing)
    {
        try
        {
            await changing.ConfigureAwait(false);
        }
        catch (KafkaException e)
        {
            throw new KafkaException(e.ErrorCode, $"{difference.Text}: {e.Message}", e);
        }
    }

    /// <returns>The residents, and why those of a type that is left out are not known.</returns>
    private async Task<(Dictionary<AclResourceType, Residents>, List<Difference>)> FindResidentsAsync(
        MirrorView view, HashSet<string> copied, List<AclBinding> acls, CancellationToken cancellationToken)
    {
        if (acls.Count == 0)
        {
            return ([], []);
        }

        // The mirrors are listed last, or a copy that is created in between would seem to be this cluster's own.
        var all = await link.Here.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        var local = await link.Here.ListMirrorsAsync(cancellationToken).ConfigureAwait(false);
        var mirrored = local.Mirrors.Where(mirror => mirror.Name == link.Name)
            .SelectMany(mirror => mirror.Topics, (_, topic) => topic.Name).Union(copied).ToHashSet();
        var others = all.Where(topic => !mirrored.Contains(topic.Name)).ToList();

        // What the old source has and does not copy back has never moved.
        var stayed = others.Where(topic => view.IsReversed && !topic.IsInternal).Select(topic => topic.Name);
        var switched = local.Mirrors.SelectMany(mirror => MirrorNotes.Switched.Of(mirror).Keys)
            .Concat(local.Topics.Where(topic => !topic.IsCopying).Select(topic => topic.Name)).Except(copied).ToList();
        var topics = new Residents([.. switched, .. stayed.Concat(view.Copies.TopicsFromHere).Except(copied)], copied)
        {
            Own = [.. others.Select(topic => topic.Name)],
            Copied = copied,
        };

        var residents = new Dictionary<AclResourceType, Residents> { [AclResourceType.Topic] = topics };
        var scope = new AclScope(view.Settings, residents);
        var (isWhole, hasOwn) = (scope.IsWholeCluster, scope.HasOwnTopics);
        var hasSwitched = switched.Count > 0 || (view.IsReversed && topics.Here.Count > 0);
        var native = topics.Own.Except(local.Topics
            .Where(topic => topic.SourceClusterId == view.Mirror.SourceClusterId).Select(topic => topic.Name));
        List<Difference> unread = [];
        await AddAsync(
            AclResourceType.TransactionalId,
            "transactional ids",
            isNeeded: hasSwitched || !isWhole,
            () => FindProducersAsync(view, acls, hasSwitched, hasOwn, cancellationToken)).ConfigureAwait(false);
        await AddAsync(
            AclResourceType.Group,
            "groups",
            isNeeded: topics.Here.Count > 0 || !isWhole,
            () => FindReadersAsync(view, topics, [.. native], acls, cancellationToken)).ConfigureAwait(false);
        return (residents, unread);

        async Task AddAsync(AclResourceType type, string name, bool isNeeded, Func<Task<Residents>> find)
        {
            try
            {
                residents[type] = isNeeded && acls.Exists(acl => acl.ResourceType == type)
                    ? await find().ConfigureAwait(false)
                    : new([], []);
            }
            catch (KafkaException e)
            {
                unread.AddRange(Difference.Unread(
                    $"the ACLs on {name} wait to be mirrored, because the {name} cannot all be read: {e.Message}"));
            }
        }
    }

    // Transactional ids are not copied, so one that this cluster knows has been used here. On an old source it may have
    // moved since.
    private async Task<Residents> FindProducersAsync(
        MirrorView view, List<AclBinding> acls, bool hasSwitched, bool hasOwn, CancellationToken cancellationToken)
    {
        var (here, _) = await ListProducersAsync(link.Here, "here", cancellationToken).ConfigureAwait(false);
        var named = acls.FindAll(acl => acl.ResourceType == AclResourceType.TransactionalId);
        var brought = BroughtOf(view, acls, AclResourceType.TransactionalId);
        var there = (hasOwn && here.Count > 0) || !named.TrueForAll(AclRules.NamesOne)
            ? await ListSourceProducersAsync(brought, cancellationToken).ConfigureAwait(false)
            : [];

        // An application of the source that has run here with a copied ACL, as in a drill, keeps that ACL.
        var moved = here.Intersect(there).Where(id => brought.Exists(acl => AclRules.Covers(acl, [id])));
        var atSource = named.Select(acl => acl.ResourceName).Where(id => view.IsReversed || !here.Contains(id));
        return new(hasSwitched ? here : [], [.. atSource])
        {
            Own = hasOwn ? [.. here.Except(moved)] : [],
            Copied = there,
        };
    }

    private async Task<HashSet<string>> ListSourceProducersAsync(
        List<AclBinding> brought, CancellationToken cancellationToken)
    {
        try
        {
            var (ids, isProven) =
                await ListProducersAsync(link.Source, "at the source", cancellationToken).ConfigureAwait(false);

            // Only a list that is known to be complete shows that an id is gone.
            return isProven ? ids : [.. ids, .. brought.Where(AclRules.NamesOne).Select(acl => acl.ResourceName)];
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.UnsupportedVersion)
        {
            // Kafka before 3.0 cannot list them.
            return [];
        }
    }

    /// <param name="view">The mirror.</param>
    /// <param name="topics">The topics.</param>
    /// <param name="native">Those of this cluster's own that no other mirror has brought from the same source.</param>
    /// <param name="acls">The ACLs of both sides.</param>
    /// <param name="cancellationToken">Gives up.</param>
    private async Task<Residents> FindReadersAsync(
        MirrorView view,
        Residents topics,
        HashSet<string> native,
        List<AclBinding> acls,
        CancellationToken cancellationToken)
    {
        var listed = await GroupDirectory.ListAsync(link.Here, cancellationToken).ConfigureAwait(false);
        var (read, problems) = await listed
            .ReadAsync(listed.Groups, [.. topics.Here, .. topics.AtSource, .. topics.Own], cancellationToken)
            .ConfigureAwait(false);
        var there = problems.Count == 0
            && acls.Exists(acl => acl.ResourceType == AclResourceType.Group && !AclRules.NamesOne(acl))
            ? await GroupDirectory.ListAsync(link.Source, cancellationToken).ConfigureAwait(false)
            : null;
        if (problems.Concat(there?.Gaps ?? []).FirstOrDefault() is { } problem)
        {
            throw new KafkaException(ErrorCode.CoordinatorNotAvailable, problem);
        }

        // Offsets in a copy do not make a group of this cluster the source's. A group that came with a copied ACL keeps
        // that ACL, also if it reads a topic of this cluster in a drill.
        var (ofCopies, brought) = (ReadersOf(topics.AtSource), BroughtOf(view, acls, AclResourceType.Group));
        var unmoved = ReadersOf(native).Where(id => !brought.Exists(acl => AclRules.Covers(acl, [id])));
        return new(ReadersOf(topics.Here), ofCopies)
        {
            Own = [.. ReadersOf(topics.Own).Except(ofCopies), .. unmoved],
            Copied = [.. ofCopies.Where(id => there?.Find(id) is not null)],
        };

        HashSet<string> ReadersOf(HashSet<string> names) =>
            [.. read.Where(group => group.In(names.Contains).Offsets.Count > 0).Select(group => group.Id)];
    }

    private async Task<List<string>> CreateAsync(
        AclDifference[] missing, SourceCopies copies, CancellationToken cancellationToken)
    {
        // The note comes first: an ACL that nobody remembers would never be revoked.
        var notes = missing.Select(one => MirrorNotes.Acls.Set($"{one.Acl}", copies.RouteOf(one.Acl)));
        await link.NoteAsync(notes, cancellationToken).ConfigureAwait(false);
        try
        {
            await link.Here.CreateAclsAsync([.. missing.Select(one => one.Acl)], cancellationToken)
                .ConfigureAwait(false);
            return [];
        }
        catch (KafkaException e) when (!e.IsRetriable)
        {
            // The error does not say which ACLs are refused.
            return await MirrorLink.ForEachAsync(
                missing,
                one => NameFailureAsync(one, link.Here.CreateAclsAsync([one.Acl], cancellationToken)),
                cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task DeleteAsync(AclDifference revoked, CancellationToken cancellationToken)
    {
        await NameFailureAsync(revoked, link.Here.DeleteAclsAsync(AclFilter.Exactly(revoked.Acl), cancellationToken))
            .ConfigureAwait(false);
        await link.NoteAsync([MirrorNotes.Acls.Set($"{revoked.Acl}", null)], cancellationToken).ConfigureAwait(false);
    }
}
