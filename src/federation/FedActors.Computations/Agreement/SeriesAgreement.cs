namespace FedActors.Computations.Agreement;

/// <summary>Decides whether the sites' tables are so clearly a series that random test rows would flatter a model.</summary>
internal static class SeriesAgreement
{
    /// <summary>Returns the column of dates by which all tables are a series, or null.</summary>
    /// <param name="tables">Null for a site whose table is unknown.</param>
    public static string? FindDates(IEnumerable<SiteTable?> tables)
    {
        // A split by time would hide that a table was appended twice.
        IEnumerable<string?> found = tables.Select(table =>
            table is { HasSeriesDates: true, HoldOut: not { HasCopies: true } } ? table.SeriesColumn : null);
        return found.DistinctBy(name => Wording.Key(name ?? "")).ToArray() is [var column] ? column : null;
    }

    /// <exception cref="AgreementException">The run's author must choose its test rows.</exception>
    public static void RequireChoice(FederationOptions run, IEnumerable<SiteTable> tables)
    {
        // The later runs of a line keep the test rows of its first.
        if (run is not { Data.AsksAboutSeries: true, Link: null } || FindDates(tables) is not { } found)
        {
            return;
        }

        string column = ShownText.OneLine(found, 100, '?').Replace('`', '\'');
        throw new AgreementException(TimeSeries.Ask(column)) { IsOfSettings = true };
    }
}
