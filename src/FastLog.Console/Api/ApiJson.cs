using System.Text.Json;
using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Groups;
using FastLog.Operations.Mirrors;
using FastLog.Operations.Moves;
using FastLog.Operations.Teams;
using FastLog.Operations.Usage;
using FastLog.Operations.Zones;
using FastLog.Protocol;
using FastLog.Schemas.Rest;
using FastLog.Security.Authorization;
using FastLog.WebConsole.Browsing;
using FastLog.WebConsole.Views;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace FastLog.WebConsole.Api;

/// <summary>
/// The bodies, answers and parameters of all routes, and the enums in them. The description at /api cannot be
/// made while one is missing here, and a test reads that.
/// </summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    Converters =
    [
        typeof(NameOnly<AclOperation>), typeof(NameOnly<AclPatternType>), typeof(NameOnly<AclPermissionType>),
        typeof(NameOnly<AclResourceType>), typeof(NameOnly<BalancingState>), typeof(NameOnly<ConfigSource>),
        typeof(NameOnly<EditEncoding>), typeof(NameOnly<EventSeverity>), typeof(NameOnly<LagTrend>),
        typeof(NameOnly<MirrorState>), typeof(NameOnly<RebalanceCause>), typeof(NameOnly<UsageGrouping>),
        typeof(NameOnly<UsageOrder>),
    ])]
[JsonSerializable(typeof(AclBinding))]
[JsonSerializable(typeof(ApiError))]
[JsonSerializable(typeof(Backlogs))]
[JsonSerializable(typeof(BalancingChange))]
[JsonSerializable(typeof(BalancingStatus))]
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(BrokerState))]
[JsonSerializable(typeof(CancellationPreview))]
[JsonSerializable(typeof(ClusterCapacity))]
[JsonSerializable(typeof(ClusterRights))]
[JsonSerializable(typeof(ClusterState))]
[JsonSerializable(typeof(CompatibilityRequest))]
[JsonSerializable(typeof(CompatibilityResult))]
[JsonSerializable(typeof(CordonChange))]
[JsonSerializable(typeof(CreatedTopic))]
[JsonSerializable(typeof(Credentials))]
[JsonSerializable(typeof(DeadLetterSettings))]
[JsonSerializable(typeof(DeletionPreview))]
[JsonSerializable(typeof(DeliveryResult))]
[JsonSerializable(typeof(Dictionary<string, JsonElement>))]
[JsonSerializable(typeof(Dictionary<string, string>))]
[JsonSerializable(typeof(EmptyingPreview))]
[JsonSerializable(typeof(ExportedFile))]
[JsonSerializable(typeof(FileToApply))]
[JsonSerializable(typeof(Freshness))]
[JsonSerializable(typeof(GroupReset))]
[JsonSerializable(typeof(GroupState))]
[JsonSerializable(typeof(IEnumerable<ShownTable>))]
[JsonSerializable(typeof(int))]
[JsonSerializable(typeof(int?))]
[JsonSerializable(typeof(IReadOnlyList<AclBinding>))]
[JsonSerializable(typeof(IReadOnlyList<HealthRow>))]
[JsonSerializable(typeof(IReadOnlyList<string>))]
[JsonSerializable(typeof(IReadOnlyList<TrafficSample>))]
[JsonSerializable(typeof(KeySample))]
[JsonSerializable(typeof(List<LetterOutcome>))]
[JsonSerializable(typeof(List<LetterRequest>))]
[JsonSerializable(typeof(List<OffsetRequest>))]
[JsonSerializable(typeof(List<PartitionMove>))]
[JsonSerializable(typeof(List<RecordsBefore>))]
[JsonSerializable(typeof(List<string>))]
[JsonSerializable(typeof(long))]
[JsonSerializable(typeof(long?))]
[JsonSerializable(typeof(MirrorPause))]
[JsonSerializable(typeof(ModeRequest))]
[JsonSerializable(typeof(MovePlan))]
[JsonSerializable(typeof(MoveRequest))]
[JsonSerializable(typeof(MovesState))]
[JsonSerializable(typeof(Paged<AclBinding>))]
[JsonSerializable(typeof(Paged<ClientMetric>))]
[JsonSerializable(typeof(Paged<ClientRow>))]
[JsonSerializable(typeof(Paged<ClusterEvent>))]
[JsonSerializable(typeof(Paged<ConfigRow>))]
[JsonSerializable(typeof(Paged<ConsumerRow>))]
[JsonSerializable(typeof(Paged<DeletedTopicRow>))]
[JsonSerializable(typeof(Paged<ErrorRow>))]
[JsonSerializable(typeof(Paged<GroupMemberDescription>))]
[JsonSerializable(typeof(Paged<GroupRow>))]
[JsonSerializable(typeof(Paged<MirrorStatus>))]
[JsonSerializable(typeof(Paged<Quota>))]
[JsonSerializable(typeof(Paged<RecordedChange>))]
[JsonSerializable(typeof(Paged<ReplicaRow>))]
[JsonSerializable(typeof(Paged<SlowRow>))]
[JsonSerializable(typeof(Paged<SubjectRow>))]
[JsonSerializable(typeof(Paged<SubjectVersion>))]
[JsonSerializable(typeof(Paged<TopicRow>))]
[JsonSerializable(typeof(Paged<TransactionDescription>))]
[JsonSerializable(typeof(Paged<UserDescription>))]
[JsonSerializable(typeof(PartitionsRequest))]
[JsonSerializable(typeof(ProviderLogout))]
[JsonSerializable(typeof(QuotaChange))]
[JsonSerializable(typeof(Reassignment))]
[JsonSerializable(typeof(RecordDeletion))]
[JsonSerializable(typeof(RecordRequest))]
[JsonSerializable(typeof(ResendRequest))]
[JsonSerializable(typeof(ScanStep))]
[JsonSerializable(typeof(SchemaRequest))]
[JsonSerializable(typeof(SchemaState))]
[JsonSerializable(typeof(SessionState))]
[JsonSerializable(typeof(ShownMirror))]
[JsonSerializable(typeof(ShownRecord))]
[JsonSerializable(typeof(Stream))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(TeamApply))]
[JsonSerializable(typeof(TopicRequest))]
[JsonSerializable(typeof(TopicState))]
[JsonSerializable(typeof(TroubledGroups))]
[JsonSerializable(typeof(UndeleteRequest))]
[JsonSerializable(typeof(UsageGrouping))]
[JsonSerializable(typeof(UsageOrder))]
[JsonSerializable(typeof(UsagePage))]
[JsonSerializable(typeof(ZoneReport))]
internal sealed partial class ApiJson : JsonSerializerContext
{
    /// <summary>Makes these the only types that the options know.</summary>
    public static void UseIn(JsonSerializerOptions options)
    {
        options.TypeInfoResolver = Default;
        foreach (var converter in Default.Options.Converters)
        {
            options.Converters.Add(converter);
        }
    }

    /// <summary>The options with which the routes read and write.</summary>
    public static JsonSerializerOptions OptionsOf(HttpContext context) =>
        context.RequestServices.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions;

    private sealed class NameOnly<T>() : JsonStringEnumConverter<T>(allowIntegerValues: false)
        where T : struct, Enum;
}
