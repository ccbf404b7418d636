using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>The history and the forecast of all series in a table. It is complete when all rows have been predicted.</summary>
/// <param name="Coverages">The coverages of <see cref="SeriesPoint.Bands"/>, the widest first.</param>
internal sealed record ForecastTrace(SeriesPlan Plan, string Label, IReadOnlyList<double> Coverages)
{
    /// <summary>The table's rows in order, and then the times that continue them.</summary>
    public List<SeriesPoint> Points { get; } = [];
}

/// <param name="Series">The name of the row's series; null if a table is one series.</param>
/// <param name="Time">The cell of the time column; NaN if the row is unusable.</param>
/// <param name="TimeText">The time as the table writes it.</param>
/// <param name="Truth">The row's label; NaN if it is unknown.</param>
internal sealed record SeriesPoint(string? Series, double Time, string TimeText, double Truth, Prediction Answer)
{
    /// <summary>Whether the series has a label at this time or later.</summary>
    public required bool IsHistory { get; init; }

    /// <summary>The intervals of a forecast; empty for history, and if the row has none.</summary>
    public required IReadOnlyList<(double Lower, double Upper)> Bands { get; init; }
}
