namespace FastLog.Iceberg.Inference;

/// <summary>What a JSON value is, as far as that decides which columns hold it exactly.</summary>
[Flags]
internal enum JsonKinds : short
{
    None = 0,
    Boolean = 1 << 0,
    String = 1 << 1,

    /// <summary>Digits that a double holds exactly, and all their neighbours too.</summary>
    Small = 1 << 2,

    /// <summary>Other digits that a long holds.</summary>
    Large = 1 << 3,

    /// <summary>Other digits that a decimal holds.</summary>
    Huge = 1 << 4,

    /// <summary>A whole number with a point or exponent, such as 1.0.</summary>
    WholeFraction = 1 << 5,
    Fraction = 1 << 6,
    Object = 1 << 7,
    Array = 1 << 8,
    Null = 1 << 9,

    /// <summary>A number that no type holds with all its digits, or a string that is not Unicode.</summary>
    Unfit = 1 << 10,

    Longs = Small | Large | WholeFraction,
    Doubles = Small | WholeFraction | Fraction,
    Decimals = Small | Large | Huge,
    Numbers = Longs | Doubles | Decimals,
}
