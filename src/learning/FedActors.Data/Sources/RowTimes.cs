namespace FedActors.Data.Sources;

/// <summary>The time of a run's rows, as <c>data.time-column</c> names it.</summary>
/// <param name="Whole">The source with its owner's derived columns, and with a joined time.</param>
/// <param name="Calendar">Null unless the run is a forecast, and the time follows the calendar.</param>
internal sealed record RowTimes(string Name, Table Whole, CalendarColumn? Calendar)
{
    /// <summary>Null if the time is a plain column.</summary>
    public JoinedTime? Joined { get; private init; }

    /// <param name="offered">The part of the whole table whose columns may be named.</param>
    /// <param name="request">What the run asks beyond the site's own settings.</param>
    /// <param name="horizon">The unit of a forecast's horizon; null for other runs.</param>
    /// <exception cref="DataRequestException">The time cannot put the rows in order.</exception>
    public static RowTimes Read(string name, Table whole, Table offered, DataRequest request, string? label, TimeKind? horizon)
    {
        IReadOnlyList<string> columns = offered.PlaceOf(name) is null ? JoinedName.ListColumns(name) : [name];
        foreach (string column in columns)
        {
            RequireOffered(offered, request, column, label);
        }

        var advice = new TimeAdvice(offered, label);
        if (JoinedTime.Read(whole, name, horizon) is { } joined)
        {
            whole = joined.AddTo(whole);
            advice.RequireOrder(whole.Profile.Find(name)!, isRead: true);
            CalendarColumn? dates = horizon is null ? null : new(joined.Format.Unit ?? TimeKind.Clock, Days: null);
            return new(name, whole, dates) { Joined = joined };
        }

        ColumnProfile times = offered.Profile.Find(name)!;
        ShortYears.RequireYearLast(whole, times);
        CalendarColumn? calendar = horizon is { } unit ? CalendarColumn.Read(whole, times, unit) : null;
        advice.RequireOrder(times, isRead: calendar?.Days is not null);
        return new(name, whole, calendar);
    }

    /// <summary>Returns the time in each line, as days since 1970 or as a plain number.</summary>
    public double[] Select(IEnumerable<long> lines)
    {
        double[] times =
            Calendar?.Days ?? new ValueReader(Whole, [(Whole.Profile.Find(Name)!, null)]).Run()[0].Values.ToArray();
        return [.. lines.Select(line => times[Array.BinarySearch(Whole.Lines, line)])];
    }

    private static void RequireOffered(Table offered, DataRequest request, string column, string? label)
    {
        if (Array.Find(DerivedColumn.Parse(request.Derive), each => DataRequest.Names([each.Name], column)) is { } derived)
        {
            string[] inputs = [.. derived.Expression.Columns.Select(input => input.Text).DistinctBy(Wording.Key)];
            string[] answers = inputs is [] ? [] : [JoinedName.WriteSetting("data.time-column", inputs)];
            string problem = $"data.time-column names \"{column}\", which the run derives. A run cannot order rows by its own "
                + "expression, which could single out a person. Name the columns that hold the time, or let each site derive it "
                + $"in its node.conf. {TimeAdvice.Offer(answers)}";
            throw new DataRequestException(offered.Profile.Source, problem.TrimEnd(), problem.TrimEnd()) { Answers = answers };
        }

        new RequestedColumns(offered, request, isOfRun: true).Offered(column, "time-column");
        if (DataRequest.Names([label ?? ""], column))
        {
            string problem = $"data.time-column names \"{column}\", which is the column to predict; expected dates or numbers "
                + "that order the rows.";
            throw new DataRequestException(offered.Profile.Source, problem, problem);
        }
    }
}
