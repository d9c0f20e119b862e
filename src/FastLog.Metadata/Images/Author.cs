namespace FastLog.Metadata.Images;

/// <summary>Who makes a change.</summary>
/// <param name="User">The principal, such as <c>User:alice</c>.</param>
/// <param name="Address">Where the request came from.</param>
/// <param name="ClientId">The client id of the request.</param>
public sealed record Author(string User, string Address, string ClientId)
{
    private const string NodeUser = "FastLog";

    private static readonly AsyncLocal<Author?> OfFlow = new();

    /// <summary>
    /// Who asked the controller for what it is doing in this flow; null for its own upkeep. It is no parameter, so that
    /// no API, and no way through an API's handlers, can leave it out.
    /// </summary>
    public static Author? Current
    {
        get => OfFlow.Value;
        set => OfFlow.Value = value;
    }

    /// <summary>Whether the client only used a topic, which the broker then created for it.</summary>
    public bool IsAutomatic { get; init; }

    /// <summary>Whether it is a part of a node, and no client.</summary>
    internal bool IsNode => User == NodeUser;

    /// <summary>A part of a node. Its name is no principal, so no client can have it.</summary>
    public static Author OfNode(string part) => new(NodeUser, "", part);
}
