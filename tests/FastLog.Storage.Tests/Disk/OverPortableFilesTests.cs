using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

namespace FastLog.Storage.Tests.Disk;

/// <summary>The tests of other classes once more, over portable files under Windows' rules. One that asks for a fault
/// or for lost writes counts as far as it got.</summary>
[Trait("Speed", "Slow")]
public sealed class OverPortableFilesTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("AppendTests")]
    [InlineData("BatchCursorTests")]
    [InlineData("CompactionTests")]
    [InlineData("EmptyBatchTests")]
    [InlineData("OffsetQueryTests")]
    [InlineData("OpenFilesTests")]
    [InlineData("ProducerStateTests")]
    [InlineData("ReadTests")]
    [InlineData("RecordRuleTests")]
    [InlineData("RecoveryTests")]
    [InlineData("RetentionTests")]
    [InlineData("RollAndCutTests")]
    [InlineData("TransactionTests")]
    public async Task They_pass(string className)
    {
        var type = typeof(LogStand).Assembly.GetTypes().Single(type => type.Name == className);
        var (casesCount, wholeCount) = (0, 0);
        foreach (var test in type.GetMethods().Where(method => method.IsDefined(typeof(FactAttribute))))
        {
            foreach (var arguments in await CasesOfAsync(test))
            {
                casesCount++;
                wholeCount += await RunsWholeAsync(test, arguments) ? 1 : 0;
            }
        }

        output.WriteLine($"{wholeCount} of {casesCount} cases of {className} ran whole over portable files.");
        Assert.True(wholeCount > 0, $"no case of {className} runs without a simulated disk");
    }

    private static async Task<List<object?[]>> CasesOfAsync(MethodInfo test)
    {
        List<object?[]> cases = test.IsDefined(typeof(TheoryAttribute)) ? [] : [[]];
        foreach (var data in test.GetCustomAttributes<DataAttribute>())
        {
            if (data is ITypeAwareDataAttribute member)
            {
                member.MemberType ??= test.DeclaringType;
            }

            cases.AddRange((await data.GetData(test, new DisposalTracker())).Select(row => row.GetData()));
        }

        return cases;
    }

    private async Task<bool> RunsWholeAsync(MethodInfo test, object?[] arguments)
    {
        const BindingFlags Plainly = BindingFlags.DoNotWrapExceptions;
        using var disks = new PortableDisks();
        try
        {
            var constructor = test.DeclaringType!.GetConstructors().Single();
            var tests = constructor.Invoke(Plainly, null, [.. constructor.GetParameters().Select(_ => output)], null);
            using (tests as IDisposable)
            {
                await (test.Invoke(tests, Plainly, null, arguments, null) as Task ?? Task.CompletedTask);
            }
        }
        catch (Exception failure) when (!disks.NeedsSimulation)
        {
            throw new InvalidOperationException($"{test.Name}({string.Join(", ", arguments)}) failed", failure);
        }
        catch (Exception) when (disks.NeedsSimulation)
        {
            // It ends where it asks for the simulation.
        }

        Assert.Empty(disks.Rules.Refusals);
        return disks is { DisksCount: > 0, NeedsSimulation: false };
    }
}
