using FedActors.Analyses.Features;
using FedActors.Analyses.SavedModels.Planned;

namespace FedActors.Reports.Tabular.Studies;

/// <summary>A self-contained page without scripts, with a chart for each series. It shows a site's own rows.</summary>
internal sealed class ForecastPage(ForecastTrace trace)
{
    private const int SeriesMax = 50, ProblemsMax = 3;

    // The history is cut to the longest of these, so that the forecast remains wide enough to read.
    private const int HorizonsShown = 4, SeasonsShown = 2, StepsShown = 48;

    private readonly IGrouping<string?, SeriesPoint>[] _series = [.. trace.Points.GroupBy(point => point.Series)];

    public string DescribeSeries() =>
        _series.Length > SeriesMax ? $"the first {SeriesMax} of {_series.Length} series" : $"{_series.Length} series";

    public string Draw()
    {
        var page = new ResultDocument();
        page.Begin($"Forecast of {trace.Label}", StudyStyle.Css + ForecastChart.Css);
        string intervals = trace.Coverages is [.., var coverage]
            ? $"If the future is like the past, about {100 * coverage:G10} of 100 values will lie in the {100 * coverage:G10} % interval."
            : "This model has no prediction intervals.";
        page.Paragraph($"The vertical line marks the last known value. {intervals}", "soft");
        if (_series.Length > SeriesMax)
        {
            page.Warnings([$"This page shows {DescribeSeries()}. To see others, predict a table with only their rows."]);
        }

        foreach (IGrouping<string?, SeriesPoint> series in _series.Take(SeriesMax))
        {
            if (series.Key is { } name)
            {
                page.Heading(2, $"{trace.Plan.Key}: {(name is "" ? "(missing)" : ShownText.Shorten(name, 200))}");
            }

            DrawSeries(page, [.. series.OrderBy(point => point.Time)]);
        }

        page.End();
        return page.ToString();
    }

    private static string DescribeSpan(SeriesPoint[] points) =>
        points is [var only] ? $"for {only.TimeText}" : $"from {points[0].TimeText} to {points[^1].TimeText}";

    private void DrawSeries(ResultDocument page, SeriesPoint[] points)
    {
        SeriesPoint[] known = [.. points.Where(point => point.IsHistory && double.IsFinite(point.Truth))];
        SeriesPoint[] later = [.. points.Where(point => !point.IsHistory)];
        page.Warnings(later.Select(point => point.Answer.Problem ?? point.Answer.Caveat).OfType<string>().CountBy(text => text)
            .Take(ProblemsMax).Select(problem => $"{Figures.Count(problem.Value, "row")}: {problem.Key}."));
        if (known is [])
        {
            page.Paragraph($"No value of {trace.Label} is known.");
            return;
        }

        (SeriesPoint[] history, SeriesPoint[] forecast) = (CutHistory(known), [.. later.Where(point => point.Answer.Problem is null)]);
        string caption = $"History {DescribeSpan(history)}"
            + (history.Length < known.Length ? $", the last {history.Length} of {known.Length} values. " : ". ")
            + (forecast is [] ? "No later row has a prediction." : $"Forecast {DescribeSpan(forecast)}.");
        page.Figure(caption, ForecastChart.DrawLegend(trace) + ForecastChart.Draw(trace, history, forecast, caption));
    }

    private SeriesPoint[] CutHistory(SeriesPoint[] known)
    {
        SeriesPlan plan = trace.Plan;
        int steps = Math.Max(StepsShown, Math.Max(HorizonsShown * plan.Horizon, SeasonsShown * plan.Season));
        double start = plan.ToSteps(known[^1].Time) - steps;
        return [.. known.Where(point => plan.ToSteps(point.Time) > start)];
    }
}
