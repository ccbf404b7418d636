namespace FedActors.Data.Values;

/// <summary>The evidence about date order that parsed dates have provided.</summary>
[Flags]
internal enum DateSigns
{
    None = 0,

    /// <summary>A first number above 12, or points between the parts: the day comes first.</summary>
    DayFirst = 1,

    /// <summary>A second number above 12: the month comes first.</summary>
    MonthFirst = 2,

    /// <summary>Two different numbers up to 12: the order is ambiguous.</summary>
    Open = 4,
}
