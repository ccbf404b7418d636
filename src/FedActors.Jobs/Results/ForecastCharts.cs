namespace FedActors;

/// <summary>Draws forecasts as <c>fedactors predict --chart</c> does.</summary>
public static class ForecastCharts
{
    /// <summary>Returns a self-contained HTML page with the history, forecast and intervals of the first 50 series.</summary>
    /// <param name="model">A forecast of a number. <see cref="FederatedModel.WithIntervals"/> replaces 80 % and 95 %.</param>
    /// <param name="history">The rows for <see cref="FederatedModel.Forecast{TRow}"/>.</param>
    /// <exception cref="InvalidModelException">The model does not forecast a number, or the rows do not fit it.</exception>
    public static string DrawForecast<TRow>(this FederatedModel model, IEnumerable<TRow> history) =>
        new ForecastPage(model.Trace(history)).Draw();
}
