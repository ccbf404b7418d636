namespace FedActors.Data.Tables.Options;

/// <summary>The kind and role of each column: the setting <c>data.table</c>. See decision 83.</summary>
internal sealed record ColumnTable(IReadOnlyList<ColumnEntry> Entries)
{
    private readonly Dictionary<string, ColumnEntry> _byKey =
        Entries.DistinctBy(entry => Wording.Key(entry.Name)).ToDictionary(entry => Wording.Key(entry.Name));

    public static ColumnTable None { get; } = new([]);

    public IReadOnlyList<ColumnEntry> Entries { get; } = Entries;

    /// <summary>Returns the column's row, ignoring differences in spelling, or null.</summary>
    public ColumnEntry? Find(string name) => Entries.Count == 0 ? null : _byKey.GetValueOrDefault(Wording.Key(name));

    /// <summary>Returns the column's row, or an empty one.</summary>
    public ColumnEntry FindOrCreate(string name) => Find(name) ?? new ColumnEntry(name);

    public string[] ListStated(ColumnUse role) => [.. Entries.Where(entry => entry.Stated == role).Select(entry => entry.Name)];

    /// <summary>Whether a person has changed the role that a setting gave the column, which overrides that setting.</summary>
    public bool Revokes(string name, ColumnUse role) => Find(name) is { Stated: not null } entry && entry.Given == role;

    /// <summary>Returns the table with these rows. Each replaces the row of the same column.</summary>
    public ColumnTable With(IEnumerable<ColumnEntry> rows)
    {
        var changed = new ColumnTable([.. rows]);
        IEnumerable<ColumnEntry> added = changed.Entries.Where(row => Find(row.Name) is null);
        return new([.. Entries.Select(own => changed.Find(own.Name) ?? own), .. added]);
    }

    public bool Equals(ColumnTable? other) => other is not null && Entries.SequenceEqual(other.Entries);

    public override int GetHashCode() => Entries.Count;
}
