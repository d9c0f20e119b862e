using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>ACLs about other topics and users. Neither a request nor a change of one ACL must cost more for them.
/// </summary>
internal static class ManyAcls
{
    public const string Work =
        "ACLs; metadata lists them; at either size 1,000 writes and reads, and 100 changes with a write after each";

    public static readonly string[] Settings =
    [
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found=true",
    ];

    private const string Topic = "free";
    private const int AclsPerRequest = 1_000;
    private const int RequestsCount = 1_000;
    private const int ChangesCount = 100;

    public static async Task RunAsync(Steps steps, int count)
    {
        var (chunks, batch) = (Enumerable.Range(0, count).Chunk(AclsPerRequest).ToArray(), Caller.BatchOf(100));
        await steps.Caller.CreateAsync(Topic, 1);
        await steps.MeasureAsync("create", chunks.Length, index => CreateAsync(steps.Caller, chunks[index]));
        await steps.MeasureAsync("metadata", () => ListAsync(steps.Caller, count));
        await steps.MeasureAsync("produce", RequestsCount, _ => steps.Caller.ProduceAsync(Topic, 1, batch));
        await steps.MeasureAsync(
            "fetch", RequestsCount, index => steps.Caller.FetchAsync(Topic, 1, index, batch.Length));
        await steps.MeasureAsync("change", ChangesCount, async index =>
        {
            await (index % 2 == 0 ? CreateAsync(steps.Caller, [count]) : DeleteAsync(steps.Caller, [count]));
            await steps.Caller.ProduceAsync(Topic, 1, batch);
        });
        await steps.MeasureRestartsAsync(() => ListAsync(steps.Caller, count));
        await steps.MeasureAsync("delete", chunks.Length, index => DeleteAsync(steps.Caller, chunks[index]));
    }

    // Four ACLs a topic, and every tenth name is a prefix.
    private static CreateAclsRequest.AclCreation AclOf(int index) => new()
    {
        ResourceType = (sbyte)AclResourceType.Topic,
        ResourceName = $"team{index / 40}.topic{index / 4}",
        ResourcePatternType = (sbyte)(index % 40 < 4 ? AclPatternType.Prefixed : AclPatternType.Literal),
        Principal = $"User:service{index / 2 % 3_000}",
        Host = AclBinding.Wildcard,
        Operation = (sbyte)(index % 2 == 0 ? AclOperation.Read : AclOperation.Write),
        PermissionType = (sbyte)AclPermissionType.Allow,
    };

    private static async Task CreateAsync(Caller caller, int[] indexes)
    {
        CreateAclsRequest request = new();
        request.Creations.AddRange(indexes.Select(AclOf));
        var results = (await caller.AskAsync(request)).Results;
        Caller.Expect(indexes.Length, results.Count(result => result.ErrorCode == ErrorCode.None), "created ACLs");
    }

    private static async Task DeleteAsync(Caller caller, int[] indexes)
    {
        DeleteAclsRequest request = new();
        request.Filters.AddRange(indexes.Select(AclOf).Select(acl => new DeleteAclsRequest.DeleteAclsFilter
        {
            ResourceTypeFilter = acl.ResourceType,
            ResourceNameFilter = acl.ResourceName,
            PatternTypeFilter = acl.ResourcePatternType,
            PrincipalFilter = acl.Principal,
            HostFilter = acl.Host,
            Operation = acl.Operation,
            PermissionType = acl.PermissionType,
        }));
        var results = (await caller.AskAsync(request)).FilterResults;
        Caller.Expect(indexes.Length, results.Sum(result => result.MatchingAcls.Count), "deleted ACLs");
    }

    private static async Task ListAsync(Caller caller, int count)
    {
        var response = await caller.AskAsync(new DescribeAclsRequest
        {
            ResourceTypeFilter = (sbyte)AclResourceType.Any,
            ResourceNameFilter = null,
            PatternTypeFilter = (sbyte)AclPatternType.Any,
            PrincipalFilter = null,
            HostFilter = null,
            Operation = (sbyte)AclOperation.Any,
            PermissionType = (sbyte)AclPermissionType.Any,
        });
        Caller.Expect(count, response.Resources.Sum(resource => resource.Acls.Count), "listed ACLs");
    }
}
