namespace FastLog.Configs;

/// <summary>What <see cref="TieringConfig.UrlKey"/> names.</summary>
public closed record StoreUrl
{
    /// <summary>Reads <c>s3://BUCKET/PREFIX</c>, <c>azure://ACCOUNT/CONTAINER/PREFIX</c> or <c>file:///PATH</c>.
    /// </summary>
    /// <exception cref="ConfigException">It is none of them. The message leaves the text out, as that may hold a
    /// secret.</exception>
    public static StoreUrl Parse(string text) => text.Split("://", 2) switch
    {
        ["s3", var rest] when rest.Contains('@', StringComparison.Ordinal) => throw Refusal(
            $"a URL cannot hold credentials (expected them in {S3Config.KeyIdKey} and {S3Config.SecretKey})"),
        [_, var rest] when rest.AsSpan().ContainsAny('?', '#') => throw Refusal("the URL cannot have a '?' or '#'"),
        ["s3", var rest] => ParseBucket(rest.TrimEnd('/').Split('/')),
        ["azure", var rest] => ParseContainer(rest.TrimEnd('/').Split('/')),
        ["file", ['/', not '/', ..]] when Uri.TryCreate(text, UriKind.Absolute, out var url)
            && !url.LocalPath.Contains('\0', StringComparison.Ordinal) =>
            new Folder(Path.TrimEndingDirectorySeparator(url.LocalPath)),
        _ => throw Refusal(
            $"this is not the URL of a store (expected s3://BUCKET/PREFIX, {Container.Form} or file:///PATH)"),
    };

    private static Bucket ParseBucket(string[] parts)
    {
        if (parts[0].Length < 3 || !parts[0].All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_'))
        {
            throw Refusal(
                $"the URL does not begin with a bucket's name (expected host and port in {S3Config.EndpointKey})");
        }

        return new Bucket(parts[0], ParsePrefix(parts[1..]));
    }

    private static Container ParseContainer(string[] parts)
    {
        if (parts[0].Length is < 3 or > 24 || !IsLowerCaseWord(parts[0]))
        {
            throw Refusal(
                $"the URL does not begin with a storage account's name (expected {Container.Form}, where ACCOUNT has "
                + "3 to 24 lower-case letters or digits)");
        }

        return parts is [var account, { Length: >= 3 and <= 63 } name, ..] && name.Split('-').All(IsLowerCaseWord)
            ? new Container(account, name, ParsePrefix(parts[2..]))
            : throw Refusal(
                $"the URL names no container (expected {Container.Form}, where CONTAINER has 3 to 63 lower-case "
                + "letters or digits, with single hyphens between them)");

        static bool IsLowerCaseWord(string text) =>
            text.Length > 0 && text.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c));
    }

    private static string ParsePrefix(string[] parts) =>
        parts.Any(part => part is "" or "." or ".." || part.Any(c => char.IsControl(c) || c == '\\'))
            ? throw Refusal("the prefix is not a plain path (expected names with one slash between them)")
            : string.Concat(parts.Select(part => part + '/'));

    private static ConfigException Refusal(string reason) => ConfigException.About(TieringConfig.UrlKey, reason);

    /// <summary>A bucket of S3.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="Prefix">What the keys of all objects begin with: nothing, or a path that ends with a slash.</param>
    public sealed record Bucket(string Name, string Prefix) : StoreUrl;

    /// <summary>A directory.</summary>
    /// <param name="Root">Its absolute path.</param>
    public sealed record Folder(string Root) : StoreUrl;

    /// <summary>A container of Azure Blob Storage.</summary>
    /// <param name="Account">The name of its storage account.</param>
    /// <param name="Name">Its name.</param>
    /// <param name="Prefix">What the names of all blobs begin with: nothing, or a path that ends with a slash.</param>
    public sealed record Container(string Account, string Name, string Prefix) : StoreUrl
    {
        public const string Form = "azure://ACCOUNT/CONTAINER/PREFIX";
    }
}
