using System.Text.Json;
using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Cluster.Recovery;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Status;
using FastLog.Operations;
using FastLog.Operations.Groups;
using FastLog.Operations.Mirrors;
using FastLog.Operations.Moves;
using FastLog.Operations.Teams;
using FastLog.Operations.Usage;
using FastLog.Operations.Zones;
using FastLog.Protocol;
using FastLog.Schemas;
using FastLog.Schemas.Rest;
using FastLog.Security.Authorization;
using FastLog.Server.Commands.Acls;
using FastLog.Server.Commands.Capacity;
using FastLog.Server.Commands.Clients;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Mirrors;
using FastLog.Server.Commands.Moves;
using FastLog.Server.Commands.Profiles;
using FastLog.Server.Commands.Quotas;
using FastLog.Server.Commands.Repair;
using FastLog.Server.Commands.Restart;
using FastLog.Server.Commands.Restore;
using FastLog.Server.Commands.Schemas;
using FastLog.Server.Commands.Share;
using FastLog.Server.Commands.Storage;
using FastLog.Server.Commands.Tables;
using FastLog.Server.Commands.Topics;
using FastLog.Server.Commands.Transactions;
using FastLog.Server.Commands.Users;

namespace FastLog.Server.Commands.Output;

/// <summary>
/// The results that commands print as JSON, and the enums in them. A test names each one that is missing here.
/// </summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    WriteIndented = true,
    GenerationMode = JsonSourceGenerationMode.Metadata,
    Converters =
    [
        typeof(CamelCase<AclOperation>), typeof(CamelCase<AclPatternType>), typeof(CamelCase<AclPermissionType>),
        typeof(CamelCase<AclResourceType>), typeof(CamelCase<BalancingState>), typeof(CamelCase<ConfigResourceType>),
        typeof(CamelCase<ConfigSource>), typeof(CamelCase<ErrorCode>), typeof(CamelCase<EventSeverity>),
        typeof(CamelCase<GapCause>), typeof(CamelCase<HealthStatus>), typeof(CamelCase<LagTrend>),
        typeof(CamelCase<LeaderElectionType>), typeof(CamelCase<MirrorState>), typeof(CamelCase<RebalanceCause>),
        typeof(CamelCase<RestoreState>), typeof(CamelCase<SchemaType>), typeof(CamelCase<TableState>),
        typeof(CamelCase<TimeGrain>), typeof(CamelCase<ValueMode>),
    ])]
[JsonSerializable(typeof(AclOutput.ChangeDocument))]
[JsonSerializable(typeof(AclOutput.ListDocument))]
[JsonSerializable(typeof(AutoBalanceCommand.BalancingDocument))]
[JsonSerializable(typeof(CheckReport))]
[JsonSerializable(typeof(ClientList))]
[JsonSerializable(typeof(ClusterCapacity))]
[JsonSerializable(typeof(ClusterList))]
[JsonSerializable(typeof(ClusterOutput.ClusterDocument))]
[JsonSerializable(typeof(ClusterTrouble))]
[JsonSerializable(typeof(ClusterUsage))]
[JsonSerializable(typeof(CompatibilityResult))]
[JsonSerializable(typeof(ConfigOutput.ConfigsDocument))]
[JsonSerializable(typeof(CreatedTable))]
[JsonSerializable(typeof(CreateMirrorCommand.CreatedMirror))]
[JsonSerializable(typeof(DeletedTopicCommands.RestoredDocument))]
[JsonSerializable(typeof(DeletedVersions))]
[JsonSerializable(typeof(Done))]
[JsonSerializable(typeof(DroppedTable))]
[JsonSerializable(typeof(EventsCommand.EventReport))]
[JsonSerializable(typeof(FeaturesCommand.FeaturesDocument))]
[JsonSerializable(typeof(FeaturesDescription))]
[JsonSerializable(typeof(GroupOutput.GroupDocument))]
[JsonSerializable(typeof(GroupReset))]
[JsonSerializable(typeof(HistoryCommand.HistoryDocument))]
[JsonSerializable(typeof(IEnumerable<GroupOutput.ListedLagDocument>))]
[JsonSerializable(typeof(IReadOnlyList<BrokerDescription>))]
[JsonSerializable(typeof(IReadOnlyList<GroupListing>))]
[JsonSerializable(typeof(IReadOnlyList<HangingTransaction>))]
[JsonSerializable(typeof(IReadOnlyList<LogDirectoryDescription>))]
[JsonSerializable(typeof(IReadOnlyList<TopicMetadata>))]
[JsonSerializable(typeof(IReadOnlyList<TransactionListing>))]
[JsonSerializable(typeof(IReadOnlyList<UserDescription>))]
[JsonSerializable(typeof(JsonElement))]
[JsonSerializable(typeof(KeySample))]
[JsonSerializable(typeof(LeaderElection))]
[JsonSerializable(typeof(List<DeletedTopicCommands.DeletedDocument>))]
[JsonSerializable(typeof(List<ListedProfile>))]
[JsonSerializable(typeof(List<ListedSchema>))]
[JsonSerializable(typeof(List<LogDirsOutput.DirectoryDocument>))]
[JsonSerializable(typeof(List<MirrorStatus>))]
[JsonSerializable(typeof(List<QuotaOutput.QuotaDocument>))]
[JsonSerializable(typeof(List<TableDocument>))]
[JsonSerializable(typeof(List<TokenCommand.ListedToken>))]
[JsonSerializable(typeof(List<TopicOutput.CreatedDocument>))]
[JsonSerializable(typeof(List<TopicOutput.DescribedDocument>))]
[JsonSerializable(typeof(List<TopicOutput.ListedDocument>))]
[JsonSerializable(typeof(MachineEstimate))]
[JsonSerializable(typeof(MetadataRecovery))]
[JsonSerializable(typeof(MirrorDocument))]
[JsonSerializable(typeof(MirrorVerification))]
[JsonSerializable(typeof(MovesOutput.MovesDocument))]
[JsonSerializable(typeof(QuorumDescription))]
[JsonSerializable(typeof(QuorumDocument))]
[JsonSerializable(typeof(Reassignment))]
[JsonSerializable(typeof(RecordDeletion))]
[JsonSerializable(typeof(ReplicaMovement))]
[JsonSerializable(typeof(ReplicateCommand.ReplicateOutcome))]
[JsonSerializable(typeof(RestartReport))]
[JsonSerializable(typeof(RestoreReport))]
[JsonSerializable(typeof(RulesCommand.RulesDocument))]
[JsonSerializable(typeof(SchemaVersion))]
[JsonSerializable(typeof(ShareGroupReport))]
[JsonSerializable(typeof(ShownProfile))]
[JsonSerializable(typeof(ShownSchema))]
[JsonSerializable(typeof(SkipDamageCommand.Outcome))]
[JsonSerializable(typeof(StorageInfo))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(SubjectLevel))]
[JsonSerializable(typeof(SwitchReport))]
[JsonSerializable(typeof(TableDocument))]
[JsonSerializable(typeof(TeamApply))]
[JsonSerializable(typeof(TokenCommand.CreatedToken))]
[JsonSerializable(typeof(TopicOutput.CreatedDocument))]
[JsonSerializable(typeof(TransactionOutput.TransactionDocument))]
[JsonSerializable(typeof(ZoneReport))]
internal sealed partial class CommandJson : JsonSerializerContext
{
    private sealed class CamelCase<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.CamelCase)
        where T : struct, Enum;
}
