namespace FastLog.Testing.Stores;

/// <summary>What a <see cref="StoreProxy"/> does to a request.</summary>
public record StoreFault(string Name)
{
    public static StoreFault None { get; } = new(nameof(None));

    /// <summary>No answer. The connection is closed when the proxy is given another fault.</summary>
    public static StoreFault Hang { get; } = new(nameof(Hang));

    /// <summary>The server does what is asked, and half of its answer's body arrives.</summary>
    public static StoreFault CutBody { get; } = new(nameof(CutBody));

    /// <summary>The server does not see the Range header.</summary>
    public static StoreFault IgnoreRange { get; } = new(nameof(IgnoreRange));

    public static StoreFault SlowDown { get; } = Error(503, nameof(SlowDown));

    public static StoreFault Error(int status, string code, string message = "") =>
        new Answer(status, $"<Error><Code>{code}</Code><Message>{message}</Message></Error>");

    /// <summary>The proxy answers in the server's place.</summary>
    public sealed record Answer(int Status, string Body) : StoreFault(nameof(Answer))
    {
        public string[] Headers { get; init; } = [];
    }
}
