namespace FedActors.Data.Values;

/// <summary>Which part of a date such as 01/02/2024 comes first.</summary>
internal enum DateOrder
{
    /// <summary>The day comes first: 1 February.</summary>
    DayFirst,

    /// <summary>The month comes first: 2 January.</summary>
    MonthFirst,
}
