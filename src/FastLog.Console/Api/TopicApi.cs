using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Moves;
using FastLog.Operations.Usage;
using FastLog.Protocol;
using FastLog.WebConsole.Sessions;
using FastLog.WebConsole.Views;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>A topic to create. What is left out gets the broker's default.</summary>
internal sealed record TopicRequest(
    string Name, int? Partitions = null, int? Replicas = null, Dictionary<string, string>? Configs = null);

/// <summary>How many partitions a topic is to have in all.</summary>
internal sealed record PartitionsRequest(int Count);

/// <summary>A partition. Its leader is -1 while it is offline; what cannot be read is null. Its size is that on
/// the leader's disk, and only a tiered topic has 'tiers'.</summary>
internal sealed record PartitionRow(
    int Partition,
    int Leader,
    IReadOnlyList<int> Replicas,
    IReadOnlyList<int> Isr,
    long? StartOffset,
    long? EndOffset,
    long? SizeBytes,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ReplicaTiers? Tiers);

/// <summary>A topic with a page of its partitions. 'silent' names the brokers that are gone, although leaders and
/// in-sync replicas do not show it yet.</summary>
internal sealed record TopicState(TopicRow Topic, Paged<PartitionRow> Partitions, IReadOnlyList<int> Silent);

/// <summary>A group that reads a topic, and its lag in that topic; null when it is not known. It is partial if it
/// leaves out a partition whose end is not known.</summary>
internal sealed record ConsumerRow(string Id, string Type, string State, long? Lag, bool IsPartial);

/// <summary>Who has lately used a topic, and for how long it could be restored after its deletion. 'keptMs' is 0 if it
/// would be erased at once, and null if that is not known.</summary>
internal sealed record DeletionPreview(IReadOnlyList<TopicUse> Use, long? KeptMs, string? Mirror, string Preview);

/// <summary>The records of a partition that lie before an offset.</summary>
internal sealed record RecordsBefore(int Partition, long Offset);

/// <summary>The records that a topic has now. Their count comes from offsets, so it can be too high.</summary>
internal sealed record EmptyingPreview(IReadOnlyList<RecordsBefore> Partitions, long Records, string Preview);

/// <summary>Topics and their partitions.</summary>
internal static class TopicApi
{
    private const string Force = "force=true";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/topics", ListAsync);
        api.MapPost("/topics", CreateAsync);
        api.MapGet("/topics/{topic}", DescribeAsync);
        api.MapGet("/topics/{topic}/deletion", PlanDeletionAsync);
        api.MapDelete("/topics/{topic}", DeleteAsync);
        api.MapPost("/topics/{topic}/partitions", AddPartitionsAsync);
        api.MapGet("/topics/{topic}/consumers", ConsumersAsync);
        api.MapDelete("/topics/{topic}/records", EmptyAsync);
        api.MapGet("/topics/{topic}/emptying", PlanEmptyingAsync);
        api.MapPost("/topics/{topic}/emptying", EmptyAsPreviewedAsync);
    }

    /// <summary>Lists topics. 'show' is user, all, under-replicated or offline; 'sort' is name, size, partitions,
    /// records or rate. A rate is that since the list was read before, so the first answer has none.</summary>
    public static async Task<Paged<TopicRow>> ListAsync(
        Session session, [AsParameters] PageQuery query, string show = "user", string sort = "name")
    {
        Func<TopicRow, bool> isShown = show switch
        {
            "user" => topic => !topic.Internal,
            "all" => _ => true,
            "under-replicated" => topic => topic.UnderReplicated + topic.Unconfirmed > 0,
            "offline" => topic => topic.Offline + topic.Unanswered > 0,
            _ => throw new FormatException("'show' must be user, all, under-replicated or offline."),
        };
        var view = await session.ClusterAsync();
        var topics = view.Topics.Where(isShown).Select((await session.ActivityAsync()).AddTo);
        var sorted = sort switch
        {
            "name" => topics,
            "size" => topics.OrderByDescending(topic => topic.SizeBytes),
            "partitions" => topics.OrderByDescending(topic => topic.Partitions),
            "records" => topics.OrderByDescending(topic => topic.Records),
            "rate" => topics.OrderByDescending(topic => topic.RecordsPerSecond),
            _ => throw new FormatException("'sort' must be name, size, partitions, records or rate."),
        };
        var (page, copies) = (query.Cut(sorted, topic => topic.Name), await session.CopiesAsync());
        return page.With(page.Items.Select(topic => topic with { Mirror = copies.GetValueOrDefault(topic.Name) }));
    }

    /// <summary>Creates a topic.</summary>
    public static Task<CreatedTopic> CreateAsync(Session session, TopicRequest topic)
    {
        ApiException.Require(
            topic.Replicas is null or (>= -1 and <= short.MaxValue),
            $"A topic cannot have {topic.Replicas} replicas. Choose from 1 to the number of brokers.");
        return session.Admin.CreateTopicAsync(
            new(topic.Name, topic.Partitions ?? -1, (short)(topic.Replicas ?? -1))
            {
                Configs = ConfigAmounts.ToNumbers(topic.Configs),
            },
            cancellationToken: session.Ended);
    }

    /// <summary>Describes a topic and its partitions: leaders, replicas, offsets and sizes.</summary>
    public static async Task<TopicState> DescribeAsync(
        Session session, string topic, [AsParameters] PageQuery query, CancellationToken cancellationToken)
    {
        var admin = session.Admin;
        var metadata = await admin.DescribeTopicAsync(topic, cancellationToken);
        var page = query.Cut(metadata.Partitions, partition => $"{partition.Index}");
        var doubt = Doubt.Of(await session.AttendanceAsync());
        var survey = new OffsetSurvey(admin, page.Items.Where(one => !doubt.IsUnanswered(one)).Select(KeyOf));
        var starts = await Optional.OffsetsAsync(survey, StartPosition.Earliest, cancellationToken);
        var ends = await Optional.OffsetsAsync(survey, StartPosition.Latest, cancellationToken);
        var leaders = metadata.Partitions.Select(partition => partition.LeaderId).Where(id => id >= 0)
            .Except(doubt.SilentIds);
        var sizes = new ReplicaSizes(
            await ClusterView.ReadDirectoriesAsync(admin, leaders, [topic], cancellationToken));
        var mirror = (await session.CopiesAsync()).GetValueOrDefault(topic);
        var row = ClusterView.RowOf(metadata, sizes, doubt) with { Mirror = mirror };
        var partitions = page.With(page.Items.Select(partition => new PartitionRow(
            partition.Index,
            partition.LeaderId,
            partition.Replicas,
            partition.Isr,
            starts.GetValueOrDefault(KeyOf(partition)),
            ends.GetValueOrDefault(KeyOf(partition)),
            ClusterView.SizeOf(topic, partition, sizes),
            sizes.TiersOf(KeyOf(partition), partition))));
        return new(row, partitions, doubt.SilentIds);

        TopicAndPartition KeyOf(PartitionMetadata partition) => new(topic, partition.Index);
    }

    /// <summary>Says what the deletion of a topic would do, and changes nothing.</summary>
    public static async Task<DeletionPreview> PlanDeletionAsync(
        Session session, string topic, CancellationToken cancellationToken)
    {
        var plan = await TopicDeletion.PlanAsync(session.Admin, topic, purges: false, cancellationToken);
        var use = await TopicUsers.FindAsync(session.Admin, topic, cancellationToken);
        return new(use, plan.KeptMs, plan.Mirror, plan.Preview);
    }

    /// <summary>Deletes a topic, which is kept for a restore; an internal one only with 'force'. With 'preview', it is
    /// refused if the name is another topic's by now, the topic would be kept for another time, or its mirror
    /// has changed.</summary>
    public static async Task<NoContent> DeleteAsync(
        Session session, string topic, bool force = false, string? preview = null)
    {
        InternalTopics.Protect(topic, force, Force);
        TopicDeletion? plan = null;
        await ApiException.RequirePreviewAsync(
            preview,
            async () => (plan = await TopicDeletion.PlanAsync(session.Admin, topic, false, session.Ended)).Preview,
            $"Since the preview, {topic} was created again, or its mirror or its time for a restore has changed.");
        try
        {
            await session.Admin.DeleteTopicByIdAsync(topic, plan?.TopicId ?? Guid.Empty, purges: false, session.Ended);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.UnknownTopicId)
        {
            throw ApiException.PreviewChanged($"Since the preview, somebody else has deleted {topic}.");
        }

        return TypedResults.NoContent();
    }

    /// <summary>Lists the groups that read a topic or have offsets in it, the most lag first.</summary>
    public static async Task<Paged<ConsumerRow>> ConsumersAsync(
        Session session, string topic, [AsParameters] PageQuery query, CancellationToken cancellationToken)
    {
        await session.Admin.DescribeTopicAsync(topic, cancellationToken);
        return query.Cut(
            from surveyed in await session.LagsAsync()
            where surveyed.Topics.ContainsKey(topic)
            let listed = surveyed.Group
            orderby surveyed.Topics[topic] descending
            let isPartial = surveyed.PartialTopics.Contains(topic)
            select new ConsumerRow(listed.GroupId, listed.Type, listed.State, surveyed.Topics[topic], isPartial),
            row => row.Id);
    }

    /// <summary>Deletes all records of a topic and keeps the topic; of an internal one only with 'force'. A partition
    /// that fails says so in its 'error'. Nothing is deleted while a partition is offline.</summary>
    public static async Task<RecordDeletion> EmptyAsync(Session session, string topic, bool force = false)
    {
        var plan = await FindRecordsAsync(session, topic, force);
        return await plan.ExecuteAsync(session.Admin, session.Ended);
    }

    /// <summary>Says up to which offsets a topic would be emptied, and changes nothing.</summary>
    public static async Task<EmptyingPreview> PlanEmptyingAsync(Session session, string topic, bool force = false)
    {
        // The id comes first. Otherwise the offsets of a topic that is replaced just now would get the new one's id.
        var id = (await session.Admin.DescribeTopicAsync(topic, session.Ended)).Id;
        var all = (await FindRecordsAsync(session, topic, force)).Partitions;
        List<RecordsBefore> ends = [.. all.Select(one => new RecordsBefore(one.Partition, one.NewStartOffset))];
        return new(ends, all.Sum(one => one.NewStartOffset - one.StartOffset), PreviewOf(id, ends));
    }

    /// <summary>Deletes the records of a preview, whose 'partitions' are the body. Newer records stay. A partition that
    /// fails says so in its 'error'.</summary>
    public static async Task<RecordDeletion> EmptyAsPreviewedAsync(
        Session session, string topic, List<RecordsBefore> partitions, string preview, bool force = false)
    {
        ApiException.Require(
            partitions.All(one => one is { Offset: >= 0 }), "Each partition needs an offset of 0 or more.");
        var all = await FindRecordsAsync(session, topic, force);
        await ApiException.RequirePreviewAsync(
            preview,
            async () => PreviewOf((await session.Admin.DescribeTopicAsync(topic, session.Ended)).Id, partitions),
            $"{topic} was created again since the preview, or these are not the preview's offsets.");
        var previewed =
            from now in all.Partitions
            join shown in partitions on now.Partition equals shown.Partition
            select shown.Offset <= now.EndOffset
                ? RecordDeletion.Plan(new(topic, now.Partition), now.StartOffset, now.EndOffset, shown.Offset)
                : throw ApiException.PreviewChanged($"{topic}-{now.Partition} now ends before the preview's offset.");
        return await new RecordDeletion(false, [.. previewed]).ExecuteAsync(session.Admin, session.Ended);
    }

    /// <summary>Adds partitions to a topic; to an internal one only with 'force'.</summary>
    public static async Task<NoContent> AddPartitionsAsync(
        Session session, string topic, PartitionsRequest partitions, bool force = false)
    {
        InternalTopics.Protect(topic, force, Force);
        await session.Admin.CreatePartitionsAsync(topic, partitions.Count, cancellationToken: session.Ended);
        return TypedResults.NoContent();
    }

    private static async Task<RecordDeletion> FindRecordsAsync(Session session, string topic, bool force)
    {
        InternalTopics.Protect(topic, force, Force);
        await TopicMirrors.ProtectAsync(session.Admin, topic, session.Ended);
        return await RecordDeletion.PlanAsync(session.Admin, (topic, []), StartPosition.Latest, session.Ended);
    }

    private static string PreviewOf(Guid topicId, List<RecordsBefore> partitions) =>
        PreviewId.Of([[topicId], .. partitions.Select(one => (object?[])[one.Partition, one.Offset])]);
}
