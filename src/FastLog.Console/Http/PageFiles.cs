using System.IO.Compression;
using Microsoft.AspNetCore.Http;

namespace FastLog.WebConsole.Http;

/// <summary>The files of the page, which the build embeds. They hold nothing about the cluster.</summary>
internal static class PageFiles
{
    private const string Prefix = "page";
    private const string Index = "/index.html";

    // Should a record's text ever get into the page as markup, it can neither run nor send anything anywhere.
    private const string Policy = "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static readonly Dictionary<string, Lazy<(byte[] Plain, byte[] Gzip)>> Files = typeof(PageFiles).Assembly
        .GetManifestResourceNames()
        .ToDictionary(name => name[Prefix.Length..], name => new Lazy<(byte[], byte[])>(() => Load(name)));

    public static bool Has(string path) => path == "/" || Files.ContainsKey(path);

    public static async Task ServeAsync(HttpContext context)
    {
        var response = context.Response;
        var path = context.Request.Path == "/" ? Index : context.Request.Path.Value!;
        if (!Files.TryGetValue(path, out var file))
        {
            response.ContentType = "text/plain; charset=utf-8";
            await response.WriteAsync(
                "This FastLog was built without the console's page. Install Node.js 26 and build again.\n"
                + "The JSON API (/api) and the metrics (/metrics) work without it.\n");
            return;
        }

        response.ContentType = Path.GetExtension(path) switch
        {
            ".html" => "text/html; charset=utf-8",
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "text/plain; charset=utf-8",
        };
        response.Headers.ContentSecurityPolicy = Policy;
        response.Headers.XContentTypeOptions = "nosniff";
        // Vite puts a hash of the content after the dash.
        response.Headers.CacheControl = path.Contains('-') ? "max-age=31536000, immutable" : "no-cache";
        response.Headers.Vary = "Accept-Encoding";
        var body = file.Value.Plain;
        if (context.Request.Headers.AcceptEncoding.ToString().Contains("gzip", StringComparison.Ordinal))
        {
            response.Headers.ContentEncoding = "gzip";
            body = file.Value.Gzip;
        }

        response.ContentLength = body.Length;
        await response.Body.WriteAsync(body);
    }

    private static (byte[] Plain, byte[] Gzip) Load(string name)
    {
        using var resource = typeof(PageFiles).Assembly.GetManifestResourceStream(name)!;
        var plain = new byte[resource.Length];
        resource.ReadExactly(plain);
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal))
        {
            gzip.Write(plain);
        }

        return (plain, packed.ToArray());
    }
}
