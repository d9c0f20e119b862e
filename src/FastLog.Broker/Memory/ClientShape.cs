using FastLog.Security;

namespace FastLog.Broker.Memory;

/// <summary>
/// What tells one program from another when it asks for new state. A program that leaks may have a new name, a new
/// client id and a new address each time, and all of them may be random. But it makes up its names in one way, so they
/// have the same few lengths, which those of another program seldom share.
/// </summary>
/// <param name="User">Who has logged in.</param>
/// <param name="ClientIdLength">The length of its client id.</param>
/// <param name="NameLength">The length of the group or transactional id that it asks for. It is 0 for a topic, so that
/// a producer is one client in all of its topics.</param>
public readonly record struct ClientShape(KafkaPrincipal User, int ClientIdLength, int NameLength)
{
    public const int AnyLength = -1;

    /// <summary>Stands for all shapes that differ from this one only in the length of the name.</summary>
    public ClientShape WithAnyName => this with { NameLength = AnyLength };
}
