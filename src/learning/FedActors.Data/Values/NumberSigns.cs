namespace FedActors.Data.Values;

/// <summary>The evidence about the number format that has been collected from parsed numbers.</summary>
[Flags]
internal enum NumberSigns
{
    None = 0,

    /// <summary>A point that can only be a decimal separator, as in 36.5 and 1,234.56.</summary>
    PointIsDecimal = 1,

    /// <summary>A comma that can only be a decimal separator, as in 36,5 and 1.234,56.</summary>
    CommaIsDecimal = 2,

    /// <summary>An ambiguous point before three digits, as in 1.234.</summary>
    PointIsOpen = 4,

    /// <summary>An ambiguous comma before three digits, as in 1,234.</summary>
    CommaIsOpen = 8,

    Percent = 16,

    /// <summary>A detection limit, as in &lt;0.5.</summary>
    Limit = 32,

    /// <summary>Brackets around a negative number, as in (2.5).</summary>
    Brackets = 64,

    /// <summary>Points and commas in one number, as in 1.234,56.</summary>
    Groups = 128,

    /// <summary>A minus after one or two digits, as in 2-, which may also be a grade.</summary>
    ShortMinus = 256,

    /// <summary>A currency before the number whose countries group thousands with a comma, as in $1,234.</summary>
    LeadingCurrency = 512,
}
