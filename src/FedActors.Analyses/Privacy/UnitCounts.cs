namespace FedActors.Analyses.Privacy;

/// <summary>
/// A charge's unit, and how many such units one person can have, for each column that might later be said to identify people.
/// It is measured when the site pays, so no later table can lower the cost. See decision 62.
/// </summary>
/// <param name="PerPerson">The counts by the key of the column.</param>
internal sealed record UnitCounts(ProtectedUnit Unit, IReadOnlyDictionary<string, int> PerPerson)
{
    /// <summary>For examples that come from no table of the site.</summary>
    public static UnitCounts Examples { get; } = new(ProtectedUnit.Row, new Dictionary<string, int>());

    /// <summary>Counts in one pass. Columns with fractions or a very frequent value get no count, which saves memory.</summary>
    public static UnitCounts Measure(Table table, ProtectedUnit unit)
    {
        GroupColumn? groups = unit.Column is null ? null : OpenColumn(table, unit.Column);
        List<Tally> tallies = [.. table.Profile.Columns.Select(column => new Tally(table, column.Name))];
        HashSet<ulong> units = [];
        foreach (CellRows row in table.EachRow())
        {
            if ((groups is null ? (ulong)row.Line : HashKey(groups, row)) is { } own)
            {
                units.Add(own);
                tallies.RemoveAll(tally => !tally.TryAdd(row, own));
            }
        }

        return new(unit, tallies.GroupBy(tally => tally.Key)
            .ToDictionary(same => same.Key, same => same.Max(tally => tally.CountPerPerson(units.Count))));
    }

    /// <summary>Returns the factor on the sensitivity for such a person, or null if the records do not show it.</summary>
    public int? CountFor(ProtectedUnit person)
    {
        if (person == Unit)
        {
            return 1;
        }

        return person.Column is { } column && PerPerson.TryGetValue(Wording.Key(column), out int count) ? count : null;
    }

    /// <summary>Returns counts that hold for both tables.</summary>
    public UnitCounts Widen(UnitCounts other) => new(Unit, PerPerson.Where(each => other.PerPerson.ContainsKey(each.Key))
        .ToDictionary(each => each.Key, each => Math.Max(each.Value, other.PerPerson[each.Key])));

    /// <summary>Returns a hash of each distinct group in a column.</summary>
    public static IEnumerable<ulong> HashGroups(Table table, string column)
    {
        GroupColumn groups = OpenColumn(table, column);
        return table.EachRow().Select(row => HashKey(groups, row)).OfType<ulong>().Distinct();
    }

    private static GroupColumn OpenColumn(Table table, string name) =>
        new(table.PlaceOf(SchemaFit.Require(table.Profile, name).Name)!.Value, new Cells(table.Options.MissingWords));

    private static ulong? HashKey(GroupColumn column, CellRows row) =>
        column.KeyOf(row) is { } key ? ContentHash.Hash(key) : null;

    private sealed class Tally(Table table, string name)
    {
        private const ulong Unnamed = 0;

        private readonly GroupColumn _column = OpenColumn(table, name);
        private readonly bool _isGroup = new ProtectedUnit(name) == new ProtectedUnit(table.Options.Group);
        private readonly HashSet<(ulong Person, ulong Unit)> _pairs = [];
        private readonly Dictionary<ulong, int> _counts = [];

        public string Key => Wording.Key(name);

        /// <summary>Returns false if the column is not worth counting.</summary>
        public bool TryAdd(CellRows row, ulong unit)
        {
            string? key = _column.KeyOf(row);
            ulong person = key is null ? Unnamed : ContentHash.Hash(key);
            ref int count = ref CollectionsMarshal.GetValueRefOrAddDefault(_counts, person, out _);
            count += _pairs.Add((person, unit)) ? 1 : 0;
            bool isFraction = double.TryParse(key, CultureInfo.InvariantCulture, out double number) && Math.Abs(number % 1) > 0;
            return _isGroup || (count <= PersonPrivacy.CountMax && !isFraction);
        }

        /// <summary>
        /// A row without a value could be anybody's. If people share a unit, omitting one replaces its contribution, which moves
        /// a sum twice as far.
        /// </summary>
        public int CountPerPerson(int units)
        {
            int named = _counts.Where(each => each.Key != Unnamed).Select(each => each.Value).DefaultIfEmpty(1).Max();
            return (named + _counts.GetValueOrDefault(Unnamed)) * (_pairs.Count > units ? 2 : 1);
        }
    }
}
