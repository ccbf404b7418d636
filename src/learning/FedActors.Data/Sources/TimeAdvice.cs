namespace FedActors.Data.Sources;

/// <summary>Finds the settings that would make an unusable time usable. They may quote cells, so they stay at the site.</summary>
/// <param name="table">The rows and columns that the site offers.</param>
internal sealed class TimeAdvice(Table table, string? label)
{
    private const int CandidatesMax = 50;

    public static string WriteFormat(string format) => $"data.time-format={JoinedName.QuoteText(format)}";

    /// <summary>Returns the setting that turns a time into one of <see cref="Suggest"/>.</summary>
    public static string WriteSetting(string time) => JoinedName.Parse(time)?.Format is { } format
        ? WriteFormat(format)
        : JoinedName.WriteSetting("data.time-column", JoinedName.ListColumns(time));

    /// <summary>Returns a sentence with alternative settings, or null if there are none.</summary>
    public static string? Offer(IReadOnlyList<string> answers) => answers is [] ? null : $"Set {string.Join(" or ", answers)}.";

    /// <summary>Creates the error for dates such as 01/02/2024.</summary>
    public static DataRequestException AskForOrder(Table table, ColumnProfile dates) => new(
        table.Profile.Source, $"column \"{dates.Name}\": {dates.DateDoubt}",
        $"the dates in \"{dates.Name}\" may begin with the day or with the month. The site must set data.csv.dates.")
    {
        Answers = ["data.csv.dates=day-first", "data.csv.dates=month-first"],
    };

    /// <summary>Returns better names for a time: with a format that reads it, or else with the parts that it lacks.</summary>
    /// <param name="isCalendar">Whether the cells are already read as dates or periods.</param>
    public string[] Suggest(string time, bool isCalendar)
    {
        IReadOnlyList<string> columns = JoinedName.ListColumns(time);
        string[] texts = [.. JoinedTime.ReadTexts(table, columns).Where(text => text is not "").Distinct()];
        if (!isCalendar && FormatSuggestions.List(texts) is [_, ..] formats)
        {
            return Array.ConvertAll(formats, format => JoinedName.Join(columns, format)!);
        }

        return JoinedName.Parse(time)?.Format is null && Complete(columns, texts.Length) is { } whole ? [whole] : [];
    }

    /// <param name="isRead">Whether a <see cref="CalendarColumn"/> has read all cells.</param>
    /// <exception cref="DataRequestException">The column cannot put the rows in order.</exception>
    public void RequireOrder(ColumnProfile column, bool isRead)
    {
        string? flaw = column switch
        {
            { Doubt: not null } when !isRead => "has a value that cannot be read",
            { Kind: not (ColumnKind.Date or ColumnKind.Number) } when !isRead => "holds text",
            { IsConstant: true } => "has fewer than two different values",
            _ => null,
        };
        if (flaw is null)
        {
            return;
        }

        if (column.Doubt is not null && column.Doubt == column.DateDoubt)
        {
            throw AskForOrder(table, column);
        }

        string problem =
            $"data.time-column names \"{column.Name}\", which {flaw}; expected dates or numbers that order the rows.";
        string[] answers = Array.ConvertAll(Suggest(column.Name, isCalendar: isRead), WriteSetting);
        string? example = column.IsConstant || FindUnread(column.Name) is not { } cell
            ? null
            : $"For example, {cell} is no known spelling of a time.";
        string advice = Offer(answers) ?? "If a time has several columns, list them all. If it has its own spelling, state that "
            + "in data.time-format.";
        string?[] details = answers is [] && column.Doubt is not null ? [problem, column.Doubt] : [problem, example, advice];
        throw new DataRequestException(table.Profile.Source, string.Join(' ', details.OfType<string>()), problem)
        {
            Answers = answers,
        };
    }

    /// <summary>Whether a column is named for a part, or has all its values. A few shops' numbers are no hours.</summary>
    private static bool Covers(string column, int values, TimePart part) => part switch
    {
        _ when Wording.Key(column) == $"{part}".Replace("Iso", "", StringComparison.Ordinal).ToLowerInvariant() => true,
        TimePart.Year or TimePart.Date or TimePart.Clock => true,
        TimePart.Quarter => values >= 4,
        TimePart.Month => values >= 12,
        TimePart.IsoWeek or TimePart.AmericanWeek => values >= 52,
        TimePart.Day => values >= 28,
        TimePart.Hour => values >= 24,
        _ => values >= 60,
    };

    private FoundCell? FindUnread(string column)
    {
        string[] cells = FreeText.ReadCells(table, column);
        int row = Array.FindIndex(cells, cell => cell is not "" && LayoutFinder.Number(cell) is null);
        return row < 0 ? null : new FoundCell(table.Lines[row], cells[row]);
    }

    /// <summary>Returns the time that includes some columns and tells the most rows apart, if that is more than now.</summary>
    private string? Complete(IReadOnlyList<string> named, int known)
    {
        string[] excluded = [.. table.Options.Ignored, .. table.Options.Owners(), label ?? ""];
        string[] columns = [.. table.Profile.Columns
            .Where(column => column.Kind != ColumnKind.Number || column.Sample.All(float.IsInteger))
            .Select(column => column.Name).Where(name => !DataRequest.Names(excluded, name))];
        TimePart[][] fitting = Array.ConvertAll(columns, ListParts);
        return TimePartFinder.Layouts
            .SelectMany(layout => TimePartFinder.Assign(layout, columns.Length, (at, part) => fitting[at].Contains(part)))
            .Select(places => Array.ConvertAll(places, at => columns[at]))
            .Where(parts => named.All(name => DataRequest.Names(parts, name))).Take(CandidatesMax)
            .Select(parts => (Parts: parts, Times: JoinedTime.ReadTexts(table, parts).Distinct().Count(text => text is not "")))
            .Where(each => each.Times > known).OrderByDescending(each => each.Times).ThenBy(each => each.Parts.Length)
            .Select(each => JoinedName.Join(each.Parts)).FirstOrDefault();
    }

    private TimePart[] ListParts(string column)
    {
        string[] cells = [.. JoinedTime.ReadTexts(table, [column]).Where(cell => cell is not "").Distinct()];
        return [.. Enum.GetValues<TimePart>().Where(part => cells is not [] && Covers(column, cells.Length, part)
            && cells.All(cell => TimePartText.Read(cell, part, order: default) is not null))];
    }
}
