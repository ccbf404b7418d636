namespace FedActors.Learning.Tables;

/// <summary>The kind of values in a column.</summary>
internal enum ColumnKind
{
    /// <summary>A number, encoded as one feature.</summary>
    Number,

    /// <summary>A category, encoded as one feature per level.</summary>
    Category,

    /// <summary>Yes or no in any spelling (true, 1, y and so on), encoded as the levels "no" and "yes".</summary>
    YesNo,

    /// <summary>A date or time, encoded as one feature: the days since 1970-01-01.</summary>
    Date,
}
