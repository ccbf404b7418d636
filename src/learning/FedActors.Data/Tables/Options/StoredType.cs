namespace FedActors.Data.Tables.Options;

/// <summary>The type of a database column, as far as the text of its values does not show it.</summary>
internal enum StoredType
{
    Other,
    Number,

    /// <summary>An interval, written as a number of days.</summary>
    Days,
    Text,

    /// <summary>An enumeration.</summary>
    Levels,
}
