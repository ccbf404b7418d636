namespace FedActors.Data.Values;

/// <summary>The evidence about day and month order that has been collected from parsed dates.</summary>
[Flags]
internal enum DateSigns
{
    None = 0,

    /// <summary>The day comes first, because the first number is above 12 or the parts are separated by dots.</summary>
    DayFirst = 1,

    /// <summary>The month comes first, because the second number is above 12.</summary>
    MonthFirst = 2,

    /// <summary>The order is ambiguous, because the two numbers differ and neither is above 12.</summary>
    Open = 4,
}
