using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Web;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Installed;

/// <summary>
/// The AWS SDK finds its client for roles by reflection, and the native compiler does not warn of that. A server of the
/// test's own stands in for STS and for S3.
/// </summary>
public sealed class AwsRoleTests
{
    private const string Role = "arn:aws:iam::123456789012:role/tiering";
    private const string KeyOfRole = "KEYOFTHEROLE";

    [Theory]
    [InlineData("AssumeRoleWithWebIdentity", "web_identity_token_file={folder}/token")]
    [InlineData("AssumeRole", "source_profile=user")]
    public async Task The_store_is_asked_with_the_key_of_a_role(string action, string source)
    {
        using var folder = new DataDirectory();
        var url = $"http://127.0.0.1:{LoopbackPort.Free()}";
        Save("token", "made-up");
        Save("config", $"""
            [default]
            role_arn={Role}
            {source.Replace("{folder}", folder.Path)}
            [profile user]
            aws_access_key_id=KEYOFTHEUSER
            aws_secret_access_key=made-up
            """);
        Save("server.properties", $"""
            listeners=PLAINTEXT://127.0.0.1:{LoopbackPort.Free()}
            http.listeners=
            log.dirs={folder.Path}/data
            fastlog.remote.storage.url=s3://bucket
            fastlog.remote.storage.s3.endpoint={url}
            """);
        using var server = new HttpListener { Prefixes = { $"{url}/" } };
        server.Start();
        ConcurrentQueue<string> seen = [];
        _ = ServeAsync(server, seen);

        var doctor = await ExternalProgram.RunAsync(
            "env",
            [
                "-i", $"HOME={folder.Path}", $"DOTNET_ROOT={BrokerProcess.DotnetRoot}", "AWS_REGION=us-east-1",
                $"AWS_CONFIG_FILE={folder.Path}/config", $"AWS_ENDPOINT_URL={url}", "AWS_EC2_METADATA_DISABLED=true",
                TestRunPaths.Server, "doctor", $"{folder.Path}/server.properties",
            ]);

        Assert.True(seen.Distinct().SequenceEqual([action, KeyOfRole]), $"{string.Join(' ', seen)}\n{doctor.Text}");

        void Save(string name, string text) => File.WriteAllText(Path.Combine(folder.Path, name), text);
    }

    /// <summary>Notes each action of STS, and the key of each request to S3, which it refuses.</summary>
    private static async Task ServeAsync(HttpListener server, ConcurrentQueue<string> seen)
    {
        while (server.IsListening)
        {
            var call = await server.GetContextAsync();
            using var body = new StreamReader(call.Request.InputStream);
            if (HttpUtility.ParseQueryString(await body.ReadToEndAsync())["Action"] is { } action)
            {
                seen.Enqueue(action);
                await call.Response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes($"""
                    <{action}Response><{action}Result><Credentials>
                    <AccessKeyId>{KeyOfRole}</AccessKeyId><SecretAccessKey>made-up</SecretAccessKey>
                    <SessionToken>made-up</SessionToken><Expiration>{DateTime.UtcNow.AddHours(1):O}</Expiration>
                    </Credentials></{action}Result></{action}Response>
                    """));
            }
            else
            {
                var signature = $"{call.Request.RawUrl} {call.Request.Headers["Authorization"]}";
                seen.Enqueue(signature.Contains(KeyOfRole, StringComparison.Ordinal) ? KeyOfRole : signature);
                call.Response.StatusCode = (int)HttpStatusCode.Forbidden;
            }

            call.Response.Close();
        }
    }
}
