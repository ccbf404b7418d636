namespace FedActors.Analyses.Privacy;

/// <summary>What the noise of a charge or an answer was sized for: one row or image, or all rows of one group.</summary>
/// <param name="Column">The column that identifies a group; null for single rows.</param>
internal sealed record ProtectedUnit(string? Column = null)
{
    public static ProtectedUnit Row { get; } = new();

    /// <summary>Names the case for readers of the JSON.</summary>
    public string Kind => Column is null ? "row" : "group";

    private string Key => Wording.Key(Column ?? "");

    /// <summary>Returns what a site's settings take a person to be.</summary>
    public static ProtectedUnit FindPerson(DataOptions data) =>
        data.Source == DataSource.Pictures ? Row : new(data.Csv.Table.Group);

    public bool Equals(ProtectedUnit? other) => Kind == other?.Kind && Key == other.Key;

    public override int GetHashCode() => Key.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => Column is null ? "one row" : $"all rows of one \"{Column}\"";
}
