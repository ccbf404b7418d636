namespace FedActors.Data.Tables.Options;

/// <summary>One row of a <see cref="ColumnTable"/>.</summary>
internal sealed record ColumnEntry(string Name)
{
    /// <summary>Null if each site detects the kind.</summary>
    public ColumnType? Kind { get; init; }

    /// <summary>The unit in which all sites read numbers such as 1.2万元; null if each detects it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Unit { get; init; }

    public ColumnUse? Role { get; init; }

    /// <summary>The role that was guessed when the table was drafted; null if none was.</summary>
    public ColumnUse? Guess { get; init; }

    /// <summary>The role that another setting gave the column when the table was drafted; null if none did.</summary>
    public ColumnUse? Given { get; init; }

    /// <summary>A clause for the user. It quotes no cell, because the table travels with a run.</summary>
    public string? Reason { get; init; }

    /// <summary>The levels that a user's own network was made for, even if no present site has them; null for none.</summary>
    public IReadOnlyList<string>? Levels { get; init; }

    /// <summary>Whether the run uses the column, so that a site which cannot read it must decline.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsNeeded { get; init; }

    /// <summary>The role if a person has written it, and null if it is as drafted.</summary>
    [JsonIgnore]
    public ColumnUse? Stated => Role == Guess || Role == Given ? null : Role;

    /// <summary>Whether a person keeps the column out of the features.</summary>
    [JsonIgnore]
    public bool IsExcluded => Stated is ColumnUse.Unused or ColumnUse.RowKey;

    /// <summary>Why the column is no feature unless a setting or a run names it; null if the table has no objection.</summary>
    [JsonIgnore]
    public string? Objection => this switch
    {
        { Kind: ColumnType.Text } => "it is free text",
        { Role: ColumnUse.Unused, Guess: ColumnUse.Unused } => "the table of columns marks it as unused",
        _ => null,
    };

    public bool Equals(ColumnEntry? other) => other is not null && (Levels ?? []).SequenceEqual(other.Levels ?? [])
        && (Name, Kind, Unit, Reason) == (other.Name, other.Kind, other.Unit, other.Reason)
        && (Role, Guess, Given, IsNeeded) == (other.Role, other.Guess, other.Given, other.IsNeeded);

    public override int GetHashCode() => (Name, Kind, Role).GetHashCode();
}

[JsonConverter(typeof(JsonStringEnumConverter<ColumnType>))]
internal enum ColumnType
{
    Number,
    Date,
    Category,

    /// <summary>Two answers, which a site may write as words or as 0 and 1.</summary>
    YesNo,
    Text,
}

[JsonConverter(typeof(JsonStringEnumConverter<ColumnUse>))]
internal enum ColumnUse { Feature, Label, Person, RowKey, Time, Series, Unused }
