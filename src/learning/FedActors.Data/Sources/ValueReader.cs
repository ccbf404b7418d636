namespace FedActors.Data.Sources;

/// <summary>
/// Reads and packs columns of a table in one pass. Values are not scaled or clipped, and missing values are not filled in.
/// </summary>
internal sealed class ValueReader
{
    private readonly Table _table;
    private readonly Cells _cells;
    private readonly ColumnEncoder[] _encoders;

    /// <param name="columns">The columns to read, each with its declared levels, if any.</param>
    /// <exception cref="DataRequestException">A column is ambiguous, or has too many distinct levels.</exception>
    public ValueReader(Table table, IReadOnlyList<(ColumnProfile Column, IReadOnlyList<string>? Levels)> columns)
    {
        (_table, _cells) = (table, new Cells(table.Options.MissingWords));
        RequireClear([.. columns.Where(each => each is { Levels: null, Column.Doubt: not null }).Select(each => each.Column)]);
        _encoders = [.. columns.Select(each => EncoderOf(each.Column, each.Levels))];
    }

    /// <summary>Whether an invalid value is read as missing, instead of being an error.</summary>
    public bool SkipsInvalid { get; init; }

    /// <exception cref="MalformedInputException">A value is invalid for its column, or the file has changed.</exception>
    public ValueColumn[] Run()
    {
        if (_table.Options.Cache is not { } cache)
        {
            return Parse(_encoders);
        }

        object KeyOf(ColumnEncoder each) =>
            (_table.CacheKey, each.Place, each.Column.Kind, CachedFile.KeyOf(each.Column.Categories), SkipsInvalid,
                each.Profile!.Guard is null);
        ColumnEncoder[] absent = Array.FindAll(_encoders, each => cache.Find<ValueColumn>(KeyOf(each)) is null);
        Dictionary<ColumnEncoder, ValueColumn> parsed = absent is [] ? [] : absent.Zip(Parse(absent)).ToDictionary();
        return Array.ConvertAll(_encoders, each =>
            cache.Get(KeyOf(each), () => parsed[each],
                column => 8L * (column.Values.Length + (column.LocalTimes?.Length ?? 0))));
    }

    private ValueColumn[] Parse(ColumnEncoder[] encoders)
    {
        int count = _table.Lines.Length, row = 0;
        NumberColumn.Builder[] values = [.. encoders.Select(_ => new NumberColumn.Builder(count))];
        int[] numeric = [.. Enumerable.Range(0, encoders.Length).Where(i => encoders[i].Column.Kind == ColumnKind.Number)];
        int[] others = [.. Enumerable.Range(0, encoders.Length).Except(numeric)],
            places = [.. numeric.Select(i => encoders[i].Place)];
        (double[] plain, NumberSigns[] signs) = (new double[numeric.Length], new NumberSigns[numeric.Length]);
        NumberSigns[] thousands = [.. places.Select(place =>
            _table.Readings[place].OpenDecimal == '.' ? NumberSigns.CommaIsOpen : NumberSigns.PointIsOpen)];
        var localTimes = new double[]?[encoders.Length];
        foreach (CellRows cells in _table.EachRow())
        {
            RequireUnchanged(row < count);
            cells.ReadPlain(places, plain, signs);
            if (_cells.HaveNumbers)
            {
                _cells.Mark(plain);
            }

            for (int i = 0; i < numeric.Length; i++)
            {
                bool isPlain = !double.IsNaN(plain[i]) && signs[i] != thousands[i];
                values[numeric[i]].Add(isPlain ? plain[i] : Read(encoders[numeric[i]], cells));
            }

            foreach (int column in others)
            {
                double value = Read(encoders[column], cells);
                values[column].Add(value);
                if (encoders[column].Column.Kind == ColumnKind.Date && ReadLocalTime(encoders[column], cells, value) is { } local)
                {
                    (localTimes[column] ??= [.. Enumerable.Repeat(double.NaN, count)])[row] = local;
                }
            }

            row++;
        }

        RequireUnchanged(row == count);
        return [.. encoders.Select((encoder, i) => Describe(encoder, values[i].Build(), localTimes[i]))];
    }

    /// <param name="local">NaN for a cell without an offset; null if no cell has one.</param>
    private ValueColumn Describe(ColumnEncoder encoder, NumberColumn values, double[]? local) =>
        new(encoder.Profile!, values, encoder.Column.HasCategories ? encoder.Column.Categories : null)
        {
            LocalTimes = local?.Zip(values.ToArray(), (own, utc) => double.IsNaN(own) ? utc : own).ToArray(),
            Slot = _table.FindSupplied(encoder.Column.Name)?.Slot,
        };

    /// <summary>Returns null if the cell has no offset.</summary>
    private static double? ReadLocalTime(ColumnEncoder encoder, CellRows cells, double utc)
    {
        ReadOnlySpan<char> cell = cells[encoder.Place], clock = DateText.RemoveOffset(cell);
        return clock.Length < cell.Length && !double.IsNaN(utc) && encoder.Read(clock, out double days) == 0 ? days : null;
    }

    private void RequireUnchanged(bool holds)
    {
        if (!holds)
        {
            throw new MalformedInputException(
                _table.Profile.Source, "the file changed while it was being read. Try again when the file is completely "
                    + "written.");
        }
    }

    private double Read(ColumnEncoder encoder, CellRows cells)
    {
        int found = encoder.Decode(cells[encoder.Place], out double number);
        found = found == ColumnEncoder.Unknown && encoder.OtherRank >= 0 ? encoder.OtherRank : found;
        return found == ColumnEncoder.Missing || (SkipsInvalid && found == ColumnEncoder.Unknown) ? double.NaN
            : found == ColumnEncoder.Unknown ? throw Unknown(encoder.Column, cells[encoder.Place].ToString(), cells.Line)
            : encoder.Column.HasCategories ? found : number;
    }

    private DataRequestException Unknown(SchemaColumn column, string text, long line)
    {
        string near = Wording.Nearest(text, column.Categories) is { } nearest ? $" Did you mean \"{nearest}\"?" : "";
        return Refusal(column.Name, $"line {line}: \"{Quote.Shorten(text)}\" " + (column.HasCategories
            ? $"is not one of the column's declared levels ({Quote.List(column.Categories)}).{near} Add the value to the "
                + "levels, map it with data.csv.spellings, "
            : $"is not a {(column.Kind == ColumnKind.Date ? "date" : "number")}. Correct it, ")
            + "or list it in data.csv.missing.",
            column.HasCategories ? "has a value that is not one of its declared levels" : "has a value that cannot be read");
    }

    private DataRequestException Refusal(string column, string problem, string forOperator) => new(
        _table.Profile.Source, $"column \"{column}\": {problem}",
        $"the column \"{column}\" {forOperator}. See the site's log for details.");

    private void RequireClear(ColumnProfile[] doubtful)
    {
        if (doubtful is not [])
        {
            throw new DataRequestException(
                _table.Profile.Source, string.Join(' ', doubtful.Select(column => $"column \"{column.Name}\": {column.Doubt}")),
                $"the column {string.Join(" and the column ", doubtful.Select(column => $"\"{column.Name}\""))} "
                + $"{(doubtful.Length == 1 ? "has" : "each have")} a value that cannot be read unless the site specifies its "
                + $"format: {string.Join("; ", doubtful.Select(column => column.AdviseOnDoubt()).Distinct())}. "
                + "A model can also leave such columns out with data.ignored. See the site's log for details.");
        }
    }

    private ColumnEncoder EncoderOf(ColumnProfile column, IReadOnlyList<string>? levels)
    {
        int place = _table.PlaceOf(column.Name)!.Value;
        string? other = null;
        if (levels is not null)
        {
            // The run itself lists these levels, and no other value can be read.
            column = column with { Kind = Wording.AreYesNo(levels) ? ColumnKind.YesNo : ColumnKind.Category, Guard = null };
        }
        else if (column.LongList is { } counted)
        {
            string[] known = [.. counted.Select(level => level.Value)];
            other = FrequentLevels.FindOther(known) ?? SchemaColumn.Other;
            levels = [.. known.Union([other])];
        }
        else if (column is { Kind: ColumnKind.Category, Present: > 0, Categories: [] })
        {
            throw Refusal(
                column.Name,
                    $"{FrequentLevels.TooMany}, which is too many for a category. If it should "
                    + "be numeric, correct the values that are not numbers.", "has too many different values for a category");
        }
        else if (column.Present == 0 && WordsOfEmpty(place) is [_, ..] words)
        {
            (column, levels) = (column with { Kind = ColumnKind.Category }, words);
        }

        var schema = new SchemaColumn(column.Name, column.Kind)
        {
            Categories = levels ?? [.. column.Categories.Select(category => category.Value)], Unit = column.Unit,
            OtherCategory = other,
        };
        return new ColumnEncoder(place, schema, _table.Readings[place], _cells, _table.Options) { Profile = column };
    }

    /// <summary>
    /// Returns the levels of a column that the scan reported as empty. The scan treats a column that contains only "none" as
    /// empty, but other sites may use "none" as a level.
    /// </summary>
    private string[] WordsOfEmpty(int place)
    {
        NumberSigns signs = NumberSigns.None;
        return [.. _table.EachRow()
            .Select(row => _cells.IsMissing(row[place]) || Cells.IsStrokes(row[place]) ? "" : row[place].ToString())
            .Distinct().Where(word => word.Length > 0 && !NumberText.TryRead(word, '.', out _, ref signs))
            .DistinctBy(CategoryKey.Of)];
    }
}
