namespace FedActors.Data.Sources;

/// <summary>The times of a table that has them in several columns, or in a stated format; see <see cref="JoinedName"/>.</summary>
internal sealed class JoinedTime
{
    private readonly Table _table;
    private readonly string _name;
    private readonly string[] _texts;

    private JoinedTime(Table table, string name, JoinedName joined, TimeKind? stated)
    {
        (_table, _name, Columns) = (table, name, joined.Columns);
        _texts = ReadTexts(table, Columns);
        string[] different = [.. _texts.Where(text => text is not "").Distinct()];
        RequireParts(different.Length);
        Format = joined.Format is { } codes ? ParseFormat(codes, different) : FindFormat(different, stated);
        Dictionary<string, DateTime> times = [];
        foreach (string text in different)
        {
            times[text] = Format.Read(text) ?? throw RefuseText(
                text, joined.Format is null ? "is no valid time" : "does not fit data.time-format", different);
        }

        Times = times;
    }

    /// <summary>The table's own columns that hold the time.</summary>
    public IReadOnlyList<string> Columns { get; }

    public TimeFormat Format { get; }

    /// <summary>The time of each different text.</summary>
    public IReadOnlyDictionary<string, DateTime> Times { get; }

    /// <summary>Returns null if the name is that of a plain column.</summary>
    /// <param name="stated">See <see cref="TimePartFinder"/>.</param>
    /// <exception cref="DataRequestException">A column is absent, or a time is invalid or unclear.</exception>
    public static JoinedTime? Read(Table table, string name, TimeKind? stated) =>
        table.PlaceOf(name) is null && JoinedName.Parse(name) is { } joined ? new(table, name, joined, stated) : null;

    /// <summary>Returns the table with the joined time that a model reads, if there is one.</summary>
    /// <inheritdoc cref="Read"/>
    public static Table AddForModel(Table table, Schema schema) => schema.Columns.Where(column => column.Kind == ColumnKind.Date)
        .Aggregate(table, (view, column) => Read(view, column.Name, stated: null)?.AddTo(view) ?? view);

    /// <summary>Returns each row's cells as <see cref="TimeFormat"/> reads them; empty if one of them is missing.</summary>
    public static string[] ReadTexts(Table table, IReadOnlyList<string> columns)
    {
        string[][] cells = [.. columns.Select(column => ReadCells(table, column))];
        return [.. table.Lines.Select((_, row) => cells.Any(column => column[row] is "")
            ? ""
            : string.Join(TimeFormat.Separator, cells.Select(column => column[row])))];
    }

    /// <summary>Returns null if the row in a line has no time.</summary>
    public DateTime? FindTime(long line) =>
        Times.TryGetValue(_texts[Array.BinarySearch(_table.Lines, line)], out DateTime time) ? time : null;

    /// <summary>Adds the times as a column of dates.</summary>
    /// <param name="view">All or some of the table's rows.</param>
    /// <param name="replacesParts">Whether the time's own columns are no features any more.</param>
    public Table AddTo(Table view, bool replacesParts = false)
    {
        string[] parts = replacesParts ? [.. Columns.Select(column => view.Layout.Names[view.PlaceOf(column)!.Value])] : [];
        TableOptions own = view.Options;
        return view.With(own with { Ignored = [.. own.Ignored, .. parts], Unused = [.. own.Unused, .. parts] }, [_name],
            (_, row) => TypedText.Of(FindTime(view.Lines[row])));
    }

    private static string[] ReadCells(Table table, string column)
    {
        if (table.PlaceOf(column) is null)
        {
            string problem = $"the time needs the column \"{column}\". Add it, or map its name with data.csv.spellings.";
            throw new DataRequestException(table.Profile.Source, problem, problem) { Problem = DataProblem.NoColumn };
        }

        var zone = StatedZone.Find(table, column);
        return Array.ConvertAll(FreeText.ReadCells(table, column),
            cell => FullWidth.Plain(zone is null ? cell : DateText.RemoveOffset(zone.AddOffset(cell))));
    }

    private static bool HasFinancialYear(string text) =>
        text.Contains("年度", StringComparison.Ordinal) || text.Contains("FY", StringComparison.OrdinalIgnoreCase);

    /// <summary>A report may name the year only in its first row, which would leave most rows without a time.</summary>
    private void RequireParts(int times)
    {
        int timed = _texts.Count(text => text is not "");
        bool IsFuller(string column) => ReadCells(_table, column).Count(cell => cell is not "") > 2 * timed;
        if (2 * timed < _texts.Length && Columns.Any(IsFuller))
        {
            string flaw = $"most rows lack a part of the time \"{_name}\". Fill in {Quote.List(Columns)} in every row.";
            throw new DataRequestException(
                _table.Profile.Source, $"line {_table.Lines[Array.IndexOf(_texts, "")]}: {flaw}", flaw);
        }

        if (times == 0)
        {
            string problem = $"no row has a time in \"{_name}\".";
            throw new DataRequestException(_table.Profile.Source, problem, problem);
        }
    }

    /// <summary>
    /// A site whose column is typed, as in Parquet, a spreadsheet or C#, has ISO dates whatever the format. Other dates that begin
    /// with their year are as clear.
    /// </summary>
    private TimeFormat ParseFormat(string codes, string[] texts)
    {
        if (TimeFormat.Validate(codes) is { } flaw)
        {
            throw new DataRequestException("data.time-format", flaw, $"data.time-format: {flaw}");
        }

        var format = TimeFormat.Parse(codes);
        var dates = new TimeFormat([TimePart.Date], order: default);
        bool IsPlainDate(string text) => text.Length > 4 && text[..4].All(char.IsAsciiDigit) && !char.IsAsciiDigit(text[4])
            && format.Split(text) is null && dates.Read(text) is not null;
        return Columns.Count == 1 && texts.All(IsPlainDate) ? dates : format;
    }

    private TimeFormat FindFormat(string[] texts, TimeKind? stated)
    {
        ColumnProfile? dates = Columns.Select(_table.Profile.Find).FirstOrDefault(column => column?.Kind == ColumnKind.Date);
        if (dates?.DateDoubt is not null)
        {
            throw TimeAdvice.AskForOrder(_table, dates);
        }

        DateOrder order = dates is null ? default : _table.Readings[_table.PlaceOf(dates.Name)!.Value].OpenDates;
        TimeFormat[] found = new TimePartFinder(texts, order, stated).Find();
        return found switch
        {
            [{ Unit: not TimeKind.Quarter }] when Array.Find(texts, HasFinancialYear) is { } text => throw Refuse(text,
                "may have a financial year, which does not begin in January. Only a calendar year can be read", formats: []),
            [var only] => only,
            [] => throw RefuseText(texts[0], "is not a date with its hour, nor a year with its smaller parts", texts),
            _ => throw Refuse(
                texts[0], "could mean several times", [.. found.Select(each => each.WriteCodes()).OfType<string>()]),
        };
    }

    private DataRequestException RefuseText(string text, string flaw, string[] all) =>
        Refuse(text, flaw, FormatSuggestions.List(all));

    private DataRequestException Refuse(string text, string flaw, string[] formats)
    {
        const string Advice = "Correct it, or state how the times are written in data.time-format.";
        var cell = new FoundCell(_table.Lines[Array.IndexOf(_texts, text)], text.Replace(TimeFormat.Separator, ' '));
        string[] answers = Array.ConvertAll(formats, TimeAdvice.WriteFormat);
        return new DataRequestException(_table.Profile.Source,
            $"{cell} in {Quote.List(Columns)} {flaw}. {TimeAdvice.Offer(answers) ?? Advice}",
            $"a time in {Quote.List(Columns)} {flaw}. {Advice}") { Answers = answers };
    }
}
