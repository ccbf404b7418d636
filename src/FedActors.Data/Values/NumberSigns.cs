namespace FedActors.Data.Values;

/// <summary>What the spelling of numbers has shown.</summary>
[Flags]
internal enum NumberSigns
{
    None = 0,

    /// <summary>A point can only stand before decimals, as in 36.5 and 1,234.56.</summary>
    PointIsDecimal = 1,

    /// <summary>A comma can only stand before decimals, as in 36,5 and 1.234,56.</summary>
    CommaIsDecimal = 2,

    /// <summary>A point before three digits, as in 1.234, which may be a thousand or one.</summary>
    PointIsOpen = 4,

    /// <summary>A comma before three digits, as in 1,234.</summary>
    CommaIsOpen = 8,

    Percent = 16,

    /// <summary>A limit, as in &lt;0.5.</summary>
    Limit = 32,

    /// <summary>Brackets around a negative number, as in (2.5).</summary>
    Brackets = 64,

    /// <summary>Points and commas in one number, as in 1.234,56.</summary>
    Groups = 128,
}
