namespace FastLog.Configs;

/// <summary>What <see cref="TieringConfig.UrlKey"/> names.</summary>
public abstract record StoreUrl
{
    private StoreUrl()
    {
    }

    /// <summary>Reads <c>s3://BUCKET/PREFIX</c> or <c>file:///PATH</c>.</summary>
    /// <exception cref="ConfigException">It is neither. The message leaves the text out, as that may hold a secret.
    /// </exception>
    public static StoreUrl Parse(string text) => text.Split("://", 2) switch
    {
        ["s3", var rest] when rest.Contains('@', StringComparison.Ordinal) => throw Refusal(
            $"a URL cannot hold credentials (expected them in {S3Config.KeyIdKey} and {S3Config.SecretKey})"),
        [_, var rest] when rest.AsSpan().ContainsAny('?', '#') => throw Refusal("the URL cannot have a '?' or '#'"),
        ["s3", var rest] => ParseBucket(rest.TrimEnd('/').Split('/')),
        ["file", ['/', not '/', ..]] when Uri.TryCreate(text, UriKind.Absolute, out var url)
            && !url.LocalPath.Contains('\0', StringComparison.Ordinal) =>
            new Folder(Path.TrimEndingDirectorySeparator(url.LocalPath)),
        _ => throw Refusal("this is not the URL of a store (expected s3://BUCKET/PREFIX or file:///PATH)"),
    };

    private static Bucket ParseBucket(string[] parts)
    {
        if (parts[0].Length < 3 || !parts[0].All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_'))
        {
            throw Refusal(
                $"the URL does not begin with a bucket's name (expected host and port in {S3Config.EndpointKey})");
        }

        return parts.Any(part => part is "" or "." or ".." || part.Any(c => char.IsControl(c) || c == '\\'))
            ? throw Refusal("the prefix is not a plain path (expected names with one slash between them)")
            : new Bucket(parts[0], string.Concat(parts.Skip(1).Select(part => part + '/')));
    }

    private static ConfigException Refusal(string reason) => ConfigException.About(TieringConfig.UrlKey, reason);

    /// <summary>A bucket of S3.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="Prefix">What the keys of all objects begin with: nothing, or a path that ends with a slash.</param>
    public sealed record Bucket(string Name, string Prefix) : StoreUrl;

    /// <summary>A directory.</summary>
    /// <param name="Root">Its absolute path.</param>
    public sealed record Folder(string Root) : StoreUrl;
}
