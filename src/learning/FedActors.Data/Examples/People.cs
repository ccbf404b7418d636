namespace FedActors.Data.Examples;

/// <summary>
/// The person behind each row, according to <c>data.csv.group</c>. Disclosure thresholds count people. Without groups, each row
/// is a person.
/// </summary>
internal sealed class People
{
    private readonly int[]? _ofRows;
    private readonly int _rows;

    private People(int[]? ofRows, int rows, int all) => (_ofRows, _rows, All) = (all < rows ? ofRows : null, rows, all);

    /// <summary>The number of people behind all rows.</summary>
    public int All { get; }

    /// <summary>Whether somebody has several rows.</summary>
    public bool Repeat => _ofRows is not null;

    /// <summary>What the threshold counts, for messages.</summary>
    public string Unit => Repeat ? "people" : "rows";

    /// <summary>The largest number of rows of one person.</summary>
    public int RowsMax => Repeat ? Sizes[0] : 1;

    /// <summary>The number of rows of a random row's person, rounded up. No more rows than these can share an error.</summary>
    public int RowsTypical => Repeat ? (int)Math.Ceiling(Sizes.Sum(size => (double)size * size) / _rows) : 1;

    private int[] Sizes => field ??= [.. _ofRows!.CountBy(person => person).Select(each => each.Value).OrderDescending()];

    /// <summary>Returns a row's person, numbered from 0 in order of appearance.</summary>
    public int this[int row] => _ofRows?[row] ?? row;

    public static People OnePerRow(int rows) => new(null, rows, rows);

    /// <param name="keys">A value for each row, which is equal for the rows of one person.</param>
    public static People Of<T>(IEnumerable<T> keys)
        where T : notnull
    {
        var numbers = new Dictionary<T, int>();
        int[] ofRows = [.. keys.Select(key => numbers.TryAdd(key, numbers.Count) ? numbers.Count - 1 : numbers[key])];
        return new(ofRows, ofRows.Length, numbers.Count);
    }

    public People Subset(int[] rows) => Repeat ? Of(rows.Select(row => this[row])) : OnePerRow(rows.Length);

    /// <summary>Counts the people who have a row that passes the test.</summary>
    public long Count(Func<int, bool> holds) => CountByCell(1, row => holds(row) ? 0 : -1)[0];

    /// <summary>Counts the people in each cell. A person counts once in every cell in which they have a row.</summary>
    /// <param name="cellOf">Returns a row's cell, or -1 for none.</param>
    public long[] CountByCell(int cells, Func<int, int> cellOf)
    {
        var counts = new long[cells];
        HashSet<long> seen = [];
        for (int row = 0; row < _rows; row++)
        {
            if (cellOf(row) is >= 0 and var cell && (_ofRows is null || seen.Add(((long)cell * All) + _ofRows[row])))
            {
                counts[cell]++;
            }
        }

        return counts;
    }

    /// <summary>Counts the people for each key that occurs.</summary>
    public IEnumerable<KeyValuePair<T, int>> CountBy<T>(Func<int, T> keyOf)
        where T : notnull =>
        (Repeat ? Enumerable.Range(0, _rows).DistinctBy(row => (keyOf(row), this[row])) : Enumerable.Range(0, _rows))
        .CountBy(keyOf);

    /// <summary>
    /// Returns the threshold for figures whose people cannot be counted: the fewest rows that are certain to belong to enough
    /// people.
    /// </summary>
    public int RowsMin(int cellMin) => cellMin + (Repeat ? Sizes.Take(cellMin - 1).Sum(rows => rows - 1) : 0);
}
