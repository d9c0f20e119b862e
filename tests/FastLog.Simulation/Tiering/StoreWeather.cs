using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Tiering;

/// <summary>How the store treats requests for a while.</summary>
/// <param name="DelayMsMax">The longest time that a request, a part of it, or its answer is on its way.</param>
/// <param name="RefusalChance">It is refused or throttled.</param>
/// <param name="LateChance">It takes so long that its caller may have given up or died when it arrives.</param>
/// <param name="LossChance">The connection breaks, and the request arrives all the same.</param>
/// <param name="HangChance">No answer comes, whether it arrives or not.</param>
/// <param name="FlipChance">A bit of what is read flips on the way.</param>
internal sealed record StoreWeather(
    int DelayMsMax,
    double RefusalChance = 0,
    double LateChance = 0,
    double LossChance = 0,
    double HangChance = 0,
    double FlipChance = 0)
{
    public static StoreWeather Calm { get; } = new(DelayMsMax: 3);

    public static StoreWeather Refusing { get; } = Calm with { RefusalChance = 1 };

    public static StoreWeather Hanging { get; } = Calm with { HangChance = 1 };

    public static StoreWeather Draw(SimulatedWorld world)
    {
        return world.Random.Next(10) switch
        {
            0 => Refusing,
            1 => Hanging,
            2 or 3 or 4 => Calm,
            _ => new(world.Pick([3, 3, 30]), Chance(), Chance(), Chance(), Chance() / 2, Chance()),
        };

        double Chance() => world.Pick([0, 0.01, 0.03, 0.2]);
    }
}
