using System.Collections;

namespace FedActors.Data.Tables.Scanning;

/// <summary>
/// A subset of a table's rows, together with the results of scanning the whole table: the format of each column, and which
/// columns are identifiers.
/// </summary>
internal sealed class RowSelection
{
    private const NumberSigns Marks = NumberSigns.PointIsDecimal | NumberSigns.CommaIsDecimal;

    private readonly BitArray _isSelected;
    private readonly NumberSigns _numbers;
    private readonly DateSigns _dates;

    /// <param name="lines">One or more line numbers, in ascending order.</param>
    public RowSelection(ScannedTable whole, long[] lines)
    {
        (Whole, Lines, _isSelected) = (whole, lines, new BitArray(checked((int)lines[^1] + 1)));
        (_numbers, _dates) = whole.Signs.Aggregate((all, column) => (all.Numbers | column.Numbers, all.Dates | column.Dates));
        Array.ForEach(lines, line => _isSelected[(int)line] = true);
    }

    public ScannedTable Whole { get; }

    public long[] Lines { get; }

    public bool Contains(long line) => line < _isSelected.Length && _isSelected[(int)line];

    /// <summary>
    /// Returns a classifier that resolves ambiguous values such as 1,234 and 01/02/2024 as they were resolved for the whole
    /// column.
    /// </summary>
    public ColumnClassifier JudgeOf(int place, TableOptions options)
    {
        (NumberSigns numbers, DateSigns dates) = Whole.Signs[place];
        return new(options, Whole.Layout.Delimiter, (numbers & Marks) != 0 ? numbers : _numbers,
            (dates & ~DateSigns.Open) != 0 ? dates : _dates) { IsOfSubset = true };
    }

    /// <summary>
    /// Starts a column scan with the format detected from all rows. The selected rows alone may lack the evidence for that
    /// format: for example, a tick mark that identifies a yes/no column, or a leading zero that identifies a column of codes.
    /// </summary>
    public ColumnScan NewColumn(int place, ColumnRole role, Cells cells, TableOptions options)
    {
        // Labels and features are parsed by different rules, so classify a column again if it changes from a feature to the
        // label or vice versa.
        string name = Whole.Layout.Names[place];
        bool changesRole = IsLabel(name, options) != IsLabel(name, Whole.Options) || (IsLabel(name, options) && options.IsRegression != Whole.Options.IsRegression);
        (ColumnEntry? now, ColumnEntry? before) = (options.Columns.Find(name), Whole.Options.Columns.Find(name));
        bool changesKind = (now?.Kind, now?.Unit) != (before?.Kind, before?.Unit);
        ColumnReading reading = changesRole || changesKind ? new() : Whole.Readings[place];
        var column = new ColumnScan(name, role, cells, options);
        column.Restart(reading);
        return column;
    }

    /// <summary>
    /// Completes the profile of the selected rows. An identifier column stays excluded, even if its selected values are no
    /// longer consecutive, and a long list stays guarded, however few of its values are selected.
    /// </summary>
    public TableProfile Complete(TableProfile profile, TableOptions options) => profile with
    {
        Columns = [.. profile.Columns.Select(column => (Own: column,
                All: Whole.Computed.Contains(column.Name) ? column : Whole.Profile.Find(column.Name)))
                    .Where(pair => pair.All is not null)
            .Select(pair => (Own: pair.Own with { Guard = pair.All!.Guard ?? pair.Own.Guard }, pair.All))
            .Select(pair => IsLabel(pair.Own.Name, options) || options.Named.Contains(pair.Own.Name) ? pair.Own
                : KeepSkipped(pair.Own, pair.All!))],
        Format = Whole.Profile.Format,
        Decisions = Whole.Profile.Decisions,
    };

    private static ColumnProfile KeepSkipped(ColumnProfile own, ColumnProfile all) =>
        own.PassedOver is not null ? own
        : own with { PassedOver = all.PassedOver, MayHoldCodes = all.MayHoldCodes, MayBeCategories = all.MayBeCategories };

    private static bool IsLabel(string name, TableOptions options) => options.Label is { } label && Wording.Key(label) == Wording.Key(name);
}
