namespace FedActors.Data.Values;

/// <summary>Which part of a date such as 01/02/2024 comes first.</summary>
internal enum DateOrder
{
    /// <summary>The day: the first of February.</summary>
    DayFirst,

    /// <summary>The month: the second of January.</summary>
    MonthFirst,
}
