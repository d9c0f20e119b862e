using FastLog.Simulation.Machines;

namespace FastLog.Simulation;

public sealed class RememberedSeedsTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();
    private readonly List<int> _tried = [];

    public RememberedSeedsTests() => File.WriteAllLines(SeedsPath, ["2 a disk fails", "7 a link breaks"]);

    private string SeedsPath => Path.Combine(_scratch.Path, "seeds");

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void A_seed_that_still_fits_is_the_only_one_that_runs()
    {
        Assert.Equal(2, Find(fittingSeed: 2));
        Assert.Equal([2], _tried);
    }

    [Fact]
    public void A_seed_that_no_longer_fits_is_replaced()
    {
        Assert.Equal(4, Find(fittingSeed: 4));
        Assert.Equal([2, 1, 3, 4], _tried);
        Assert.Equal(["4 a disk fails", "7 a link breaks"], File.ReadAllLines(SeedsPath));
    }

    [Fact]
    public void A_search_without_a_find_fails() => Assert.Throws<SimulationFailure>(() => Find(fittingSeed: 6));

    private int Find(int fittingSeed) => new RememberedSeeds(SeedsPath).Find("a disk fails", seedMax: 5, seed =>
    {
        _tried.Add(seed);
        return seed == fittingSeed;
    });
}
