namespace FedActors.Learning.Tables;

/// <summary>What the values of a column are.</summary>
public enum ColumnKind
{
    /// <summary>Numbers: one feature.</summary>
    Number,

    /// <summary>One of several words: a feature for each.</summary>
    Category,

    /// <summary>Yes or no in whichever words (true, 1, y ...): the categories "no" and "yes".</summary>
    YesNo,

    /// <summary>Dates or times: one feature, the days since 1970-01-01.</summary>
    Date,
}
