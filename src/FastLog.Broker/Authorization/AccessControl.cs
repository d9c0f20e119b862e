using FastLog.Broker.Requests;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Authorization;

/// <summary>Asks the authorizer what the requests of one kind of listener need.</summary>
/// <param name="rights">What they need.</param>
/// <param name="authorizer">Knows who has it.</param>
public sealed class AccessControl(ApiRights rights, Authorizer authorizer)
{
    /// <summary>Knows who may do what.</summary>
    public Authorizer Authorizer => authorizer;

    /// <summary>Whether a request is refused before its handler sees it.</summary>
    public ErrorCode Check(in RequestContext context)
    {
        var api = (ApiKey)context.Header.ApiKey;
        return rights.Find(api)!.Whole is { } right && !Has(context, right, AclBinding.ClusterName, isAsked: true)
            ? right.Refusal
            : ErrorCode.None;
    }

    /// <summary>Whether a request may touch a resource.</summary>
    public ErrorCode Check(in RequestContext context, AclResourceType type, string name, bool isAsked)
    {
        var right = rights.Find((ApiKey)context.Header.ApiKey)!.On(type);
        return Has(context, right, name, isAsked) ? ErrorCode.None : right.Refusal;
    }

    /// <summary>Whether the sender has a right. The connection remembers one that is asked for and denied.</summary>
    internal bool Has(in RequestContext context, Right right, string name, bool isAsked)
    {
        var api = (ApiKey)context.Header.ApiKey;
        var has = authorizer.Has(context.Requester, right, name, api, isAsked);
        if (!has && isAsked && context.Connection?.State is ConnectionState state)
        {
            state.LastDenial = new(api, right, name);
        }

        return has;
    }
}

/// <summary>
/// What handlers ask about whoever sends a request. Without an authorizer everybody may do everything, and asking costs
/// one comparison with null.
/// </summary>
internal static class RequestAccess
{
    /// <summary>NONE when the sender has the right to a resource that the request's API declares; else the
    /// error to answer.</summary>
    /// <param name="context">The request.</param>
    /// <param name="type">The type of the resource.</param>
    /// <param name="name">Its name.</param>
    public static ErrorCode Check(this in RequestContext context, AclResourceType type, string name) =>
        context.Access is { } access ? access.Check(context, type, name, isAsked: true) : ErrorCode.None;

    /// <summary>Whether the sender has a right that the request needs beside the declared one.</summary>
    public static bool Has(this in RequestContext context, Right right, string name) =>
        context.Access?.Has(context, right, name, isAsked: true) ?? true;

    /// <summary>The same as <see cref="Check"/> for the cluster.</summary>
    public static ErrorCode CheckCluster(this in RequestContext context) =>
        context.Check(AclResourceType.Cluster, AclBinding.ClusterName);

    /// <summary>The same for a resource that he did not name: without the right it is left out of what he
    /// sees.</summary>
    public static bool MaySee(this in RequestContext context, AclResourceType type, string name) =>
        context.Access is not { } access || access.Check(context, type, name, isAsked: false) == ErrorCode.None;

    /// <summary>Takes the items out of a request's list whose resource the sender has no right to. Those
    /// without a name stay.</summary>
    /// <returns>These; null when there are none. Valid until the request is decoded anew.</returns>
    public static MessageList<T>? TakeOutRefused<T>(
        this RequestContext context, AclResourceType type, MessageList<T> items, Func<T, string?> nameOf)
    {
        if (context.Access is null)
        {
            return null;
        }

        MessageList<T>? refused = null;
        items.RemoveAll(item =>
        {
            var isRefused = nameOf(item) is { } name && context.Check(type, name) != ErrorCode.None;
            if (isRefused)
            {
                (refused ??= []).Add(item);
            }

            return isRefused;
        });
        return refused;
    }

    /// <summary>Whether the sender may do something that makes no difference to his request being done, but to what he
    /// is told.</summary>
    public static bool Allows(
        this in RequestContext context, AclOperation operation, AclResourceType type, string name) =>
        context.Access is not { } access
        || AclOperations.Has(access.Authorizer.OperationsOf(context.Requester, type, name), operation);

    /// <summary>Whether the sender may be a node of the cluster.</summary>
    public static bool MayBeNode(this in RequestContext context) =>
        context.Allows(AclOperation.ClusterAction, AclResourceType.Cluster, AclBinding.ClusterName);

    /// <summary>All that the sender may do to a resource, as describing APIs answer when they are asked for it
    /// (KIP-430).</summary>
    public static int OperationsOn(this in RequestContext context, AclResourceType type, string name) =>
        AclOperations.SupportedBy(type)
        & (context.Access?.Authorizer.OperationsOf(context.Requester, type, name) ?? ~0);

    /// <summary>The same for the cluster; none for those who may not describe it.</summary>
    public static int OperationsOnCluster(this in RequestContext context)
    {
        var operations = context.OperationsOn(AclResourceType.Cluster, AclBinding.ClusterName);
        return AclOperations.Has(operations, AclOperation.Describe) ? operations : 0;
    }
}
