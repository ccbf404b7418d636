using System.Collections;

namespace FedActors.Jobs;

/// <summary>Writes rows of any form as a site's table. A vector becomes one column for each element.</summary>
internal sealed class TableWriter
{
    private readonly RowWriter _table;
    private readonly RowMember[] _members;

    // The length of each member that is a vector.
    private readonly int?[] _lengths;

    // The header needs those lengths, so rows wait until every member that may be a vector has had a value.
    private readonly HashSet<int> _undecided;
    private readonly List<object?[]> _waiting = [];
    private (RowLayout Layout, RowMember[] Members) _matched;

    private TableWriter(RowWriter table, RowLayout first)
    {
        (_table, _members, _matched) = (table, first.Members, (first, first.Members));
        RequireValid(first);
        _lengths = Array.ConvertAll(_members, each => IsSpread(each) ? each.Length : null);
        _undecided = [.. Enumerable.Range(0, _members.Length).Where(at => IsSpread(_members[at]) && _lengths[at] is null)];
    }

    /// <exception cref="UnusableRowException">A row has an unsupported value, or does not fit the earlier ones.</exception>
    public static void Write<TRow>(RowWriter table, IEnumerable<TRow> rows, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var describer = new RowDescriber<TRow>();
        TableWriter? writer = null;
        foreach ((int index, TRow row) in rows.Index())
        {
            cancellation.ThrowIfCancellationRequested();
            try
            {
                NamedRow described = describer.Describe(row);
                (writer ??= new TableWriter(table, described.Layout)).Add(described);
            }
            catch (UnusableRowException error)
            {
                throw new UnusableRowException($"row {index + 1}: {error.Message}");
            }
        }

        writer?.WriteWaiting();
    }

    private static bool IsSpread(RowMember member) => member is { MayBeVector: true, IsOneHot: false };

    /// <summary>A query can repeat a column or leave it unnamed, which the table's reader resolves as for a file.</summary>
    private static void RequireValid(RowLayout layout)
    {
        if (layout is not { Type: null, HasKeys: false } && layout.Validate(layout.Members).ToArray() is [_, ..] causes)
        {
            throw new UnusableRowException(string.Join(' ', causes));
        }
    }

    private void Add(NamedRow row)
    {
        if (_matched.Layout != row.Layout)
        {
            _matched = (row.Layout, Match(row.Layout));
        }

        var values = new object?[_members.Length];
        for (int at = 0; at < values.Length; at++)
        {
            values[at] = Read(_matched.Members[at], at, row.Source);
        }

        _waiting.Add(values);
        if (_undecided.Count == 0)
        {
            WriteWaiting();
        }
    }

    /// <summary>An absent key may be misspelt, so it is no missing value.</summary>
    private RowMember[] Match(RowLayout layout)
    {
        RequireValid(layout);
        RowMember[] found = [.. _members.SelectMany(each => layout.Find(each.Name).Take(1))];
        RowMember[] odd = [.. _members.Where(each => layout.Find(each.Name) is []), .. layout.Members.Except(found)];
        return odd is [] ? found : throw new UnusableRowException(
            $"either this row or the first lacks {Quote.List(odd.Select(each => each.Name))}. Give all rows the same names, and "
            + "null for a missing value.");
    }

    private object? Read(RowMember member, int at, object row)
    {
        if (!_undecided.Contains(at))
        {
            return _lengths[at] is { } length ? Copy(member.ReadVector(row), member, length) : member.ReadScalar(row);
        }

        object? value = member.Read(row);
        if (value is not null)
        {
            _lengths[at] = (value as IList)?.Count;
            _undecided.Remove(at);
        }

        return value is IList vector ? Copy(vector, member, vector.Count) : value;
    }

    private static object?[]? Copy(IList? vector, RowMember member, int length)
    {
        // The source may reuse its array while this row waits.
        object?[]? numbers = vector?.Cast<object?>().ToArray();
        return numbers is null || numbers.Length == length ? numbers : throw new UnusableRowException(
            $"the vectors in {member.Name} differ in length; expected {length} numbers, but found {numbers.Length}. Select "
            + "single elements, or leave the vector out.");
    }

    private void WriteWaiting()
    {
        if (_table.Columns is [])
        {
            WriteHeader();
        }

        bool hasVectors = Array.Exists(_lengths, length => length is not null);
        foreach (object?[] values in _waiting)
        {
            _table.WriteRow(hasVectors ? [.. values.SelectMany(Spread)] : values);
        }

        _waiting.Clear();
    }

    private object?[] Spread(object? value, int at) =>
        _lengths[at] is { } length ? (object?[]?)value ?? new object?[length] : [value];

    private void WriteHeader()
    {
        (string Name, VectorSlot? Slot)[] columns = [.. _members.SelectMany(ListColumns)];
        if (columns.GroupBy(each => Wording.Key(each.Name)).Where(same => same.Count() > 1).SelectMany(same => same)
            .FirstOrDefault(each => each.Slot is not null) is (var name, { } slot))
        {
            throw new UnusableRowException($"the vector {slot.Vector} needs the column {name}, which is taken. Rename one.");
        }

        _table.WriteHeader([.. columns.Select(each => each.Name)], [.. columns.Select(each => each.Slot)]);
    }

    private IEnumerable<(string, VectorSlot?)> ListColumns(RowMember member, int at) => _lengths[at] is { } length
        ? Enumerable.Range(0, length).Select(index =>
            ($"{member.Name}{index}", (VectorSlot?)new(member.Name, index, length, member.Slots.ElementAtOrDefault(index))))
        : [(member.Name, null)];
}
