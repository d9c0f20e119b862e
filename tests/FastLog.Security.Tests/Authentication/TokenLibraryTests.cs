using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Loader;
using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Tokens;

namespace FastLog.Security.Tests.Authentication;

/// <summary>The library that checks tokens costs memory and time at the start, so only those who check one load it.
/// </summary>
public sealed class TokenLibraryTests
{
    [Theory]
    [InlineData(nameof(LogInWithPasswordAndReadToken), false)]
    [InlineData(nameof(CheckToken), true)]
    public void It_is_loaded_only_to_check_a_token(string use, bool isLoaded)
    {
        var context = new WatchingContext();
        var tests = context.LoadFromAssemblyPath(typeof(TokenLibraryTests).Assembly.Location);

        tests.GetType(typeof(TokenLibraryTests).FullName!)!
            .GetMethod(use, BindingFlags.Static | BindingFlags.NonPublic)!.Invoke(null, null);

        Assert.Equal(
            isLoaded, context.Names.Any(name => name.StartsWith("Microsoft.IdentityModel", StringComparison.Ordinal)));
    }

    private static void LogInWithPasswordAndReadToken()
    {
        var options = SaslServerOptions.Read(
            key => key == "sasl.enabled.mechanisms" ? SaslMechanism.Plain : null,
            (mechanism, key) => key == SaslKeys.Jaas ? $"{JaasLogin.ClassOf(mechanism)} required user_a=b;" : null);
        var listener = new SaslListener(options, null!, _ => null!, TimeProvider.System);

        Assert.NotNull(listener.Begin(options.Mechanisms[0]).Take("\0a\0b"u8).Identity);
        Assert.Equal(1000, TokenClaims.Read(UnsecuredToken.For("sub", "a", 0, 1000))!.TimeMs("exp"));
    }

    private static void CheckToken() =>
        Assert.Null(new TokenRules().Check(UnsecuredToken.For("sub", "a", 0, 1000), keys: null, 0).Refusal);

    /// <summary>Has a FastLog.Security of its own, and notes what that asks for.</summary>
    private sealed class WatchingContext : AssemblyLoadContext
    {
        public ConcurrentBag<string> Names { get; } = [];

        protected override Assembly? Load(AssemblyName assemblyName)
        {
            var security = typeof(TokenRules).Assembly;
            Names.Add(assemblyName.Name!);
            return assemblyName.Name == security.GetName().Name ? LoadFromAssemblyPath(security.Location) : null;
        }
    }
}
