namespace FedActors.Data.Values;

/// <summary>Finds a column by its name, ignoring differences in spelling. A long list is indexed at its first search.</summary>
internal static class NameIndex
{
    private const int IndexedMin = 16;

    private static readonly ConditionalWeakTable<object, ILookup<string, int>> Indices = [];

    /// <summary>Returns the positions of the columns that have the name, in ascending order.</summary>
    /// <param name="columns">A list that does not change.</param>
    public static IEnumerable<int> FindAll<T>(IReadOnlyList<T> columns, Func<T, string> nameOf, string name)
    {
        string key = Wording.Key(name);
        IEnumerable<int> all = Enumerable.Range(0, columns.Count);
        return columns.Count < IndexedMin
            ? all.Where(at => nameOf(columns[at]) == name || Wording.Key(nameOf(columns[at])) == key)
            : Indices.GetValue(columns, _ => all.ToLookup(at => Wording.Key(nameOf(columns[at]))))[key];
    }

    /// <summary>Returns the column with exactly that name, or else the first with another spelling of it, or else null.</summary>
    public static T? Find<T>(IReadOnlyList<T> columns, Func<T, string> nameOf, string name)
        where T : class
    {
        if (columns.Count < IndexedMin && columns.FirstOrDefault(column => nameOf(column) == name) is { } exact)
        {
            return exact;
        }

        return FindAll(columns, nameOf, name).Select(at => columns[at]).MaxBy(column => nameOf(column) == name);
    }
}
