namespace FedActors.Data.Requests;

/// <summary>
/// What a run requests from a table: the data set, label, columns, test fraction and rows. Unset values are taken from the
/// table's settings.
/// </summary>
internal sealed record DataRequest
{
    /// <summary>
    /// The label of a run that predicts no column, such as an autoencoder's. Each site adds it as a column of zeros, so that
    /// such a run takes the same steps as a regression.
    /// </summary>
    public const string NoLabel = SchemaLabel.AbsentName;

    public static DataRequest None { get; } = new();

    /// <summary>The name of one of the site's data sets; null for the default data set.</summary>
    public string? Set { get; init; }

    public string? Label { get; init; }

    public bool? Regression { get; init; }

    /// <summary>The columns to use as features; empty to use all columns.</summary>
    /// <remarks>Source-generated JSON deserialisation assigns null to an init property that is absent from the JSON.</remarks>
    public IReadOnlyList<string> Columns { get; init => field = value ?? []; } = [];

    public IReadOnlyList<string> Ignored { get; init => field = value ?? []; } = [];

    public double? TestShare { get; init; }

    /// <summary>The column by which the latest rows are held out; null to choose them at random.</summary>
    /// <remarks>It can be a <see cref="JoinedName"/>.</remarks>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TimeColumn { get; init; }

    /// <summary>The text of a <see cref="RowFilter"/>; null for all rows.</summary>
    public string? Where { get; init; }

    /// <summary>The expression of each <see cref="DerivedColumn"/>, by name; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? Derive { get; init; }

    /// <summary>
    /// True to request a <see cref="SplitKind.Shuffled"/> test split; null to use the split in the table's settings.
    /// </summary>
    public bool? Shuffled { get; init; }

    /// <summary>
    /// Whether the run asks for <see cref="SplitKind.Shared"/>. This travels beside the run's description, whose digest nodes of
    /// earlier releases must be able to compute.
    /// </summary>
    [JsonIgnore]
    public bool SharesHoldOut { get; init; }

    /// <summary>The run's table of columns; null if it has none. It travels like <see cref="SharesHoldOut"/>.</summary>
    [JsonIgnore]
    public ColumnTable? Table { get; init; }

    /// <summary>
    /// Whether the request sets no options other than shuffling. Nodes running earlier releases can serve such a request,
    /// because they always shuffle; they would ignore any other option.
    /// </summary>
    [JsonIgnore]
    public bool IsEmpty => Equals(None with { Shuffled = Shuffled, Table = Table });

    /// <summary>Whether the request needs the site's permission for expressions.</summary>
    [JsonIgnore]
    public bool HasExpressions =>
        Derive is not null
            || (Where is not null && RowFilter.TryParse(Where, out RowFilter? filter, out _) && filter is RowFilter.Computed);

    /// <summary>Omits derived columns that the site defines in the same way, as it does if it includes the run file.</summary>
    public DataRequest Beyond(DataRequest own) =>
        own.Derive is null || Derive is null ? this : this with { Derive = Derive.Except(own.Derive).ToDictionary() };

    /// <summary>Adds columns to the request's column list. A request for all columns is returned unchanged.</summary>
    public DataRequest With(IEnumerable<string> columns) =>
        Columns.Count == 0 ? this : this with { Columns = [.. Columns.Concat(columns).DistinctBy(Wording.Key)] };

    /// <summary>
    /// Returns the first invalid setting and the reason, or null if all are valid. Checks that need the table are not made
    /// here.
    /// </summary>
    public (string Setting, string Problem)? Validate()
    {
        if (Columns.Concat(Ignored).Any(string.IsNullOrWhiteSpace))
        {
            return (Columns.Any(string.IsNullOrWhiteSpace) ? "columns" : "ignored",
                "found an empty name; expected column names.");
        }

        if (Columns.Concat(Label is null ? [] : [Label]).FirstOrDefault(name => Names(Ignored, name)) is { } both)
        {
            return ("ignored", $"found \"{both}\", which is also in data.{(both == Label ? "label" : "columns")}; remove it "
                + "from one of the two settings.");
        }

        IReadOnlyList<string> times = JoinedName.ListColumns(TimeColumn);
        if (times.DistinctBy(Wording.Key).Count() < times.Count)
        {
            return ("time-column", "found a column twice; expected each part of the time once.");
        }

        if (TestShare is not (null or (>= 0 and < 1)))
        {
            return ("test-share", $"found {TestShare}; expected at least 0 and below 1.");
        }

        try
        {
            DerivedColumn.Parse(Derive);
        }
        catch (FormatException error)
        {
            return ("derive", error.Message);
        }

        return Where is not null && !RowFilter.TryParse(Where, out _, out string? problem) ? ("where", problem) : null;
    }

    /// <summary>Warns of the inputs of a derived label that the request leaves among the features.</summary>
    public IEnumerable<string> LeakWarnings() => DerivedColumn.Parse(Derive).Where(column => Names([Label ?? ""], column.Name))
        .SelectMany(label => label.Expression.Columns).Select(input => input.Text).DistinctBy(Wording.Key)
        .Where(input => Columns.Count == 0 && !Names([Label!, .. Ignored], input))
        .Select(input => $"the label {Label} is computed from {input}, which would leak it as a feature. List {input} in "
            + "data.ignored, or choose the features with data.columns.");

    public bool Equals(DataRequest? other) => other is not null
        && (Set, Label, Regression, TestShare, Where, Shuffled) == (other.Set, other.Label, other.Regression, other.TestShare, other.Where, other.Shuffled)
        && TimeColumn == other.TimeColumn && Columns.SequenceEqual(other.Columns) && Ignored.SequenceEqual(other.Ignored)
        && Table == other.Table && (Derive?.ToArray() ?? []).SequenceEqual(other.Derive?.ToArray() ?? []);

    public override int GetHashCode() => (Set, Label, Regression, TestShare, Where).GetHashCode();

    /// <summary>Whether a list contains a column name, ignoring differences in spelling.</summary>
    internal static bool Names(IEnumerable<string> names, string name) => names.Select(Wording.Key).Contains(Wording.Key(name));
}
