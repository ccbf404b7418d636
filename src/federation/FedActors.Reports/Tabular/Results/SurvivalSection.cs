namespace FedActors.Reports.Tabular.Results;

/// <summary>The curves of a Kaplan-Meier analysis.</summary>
internal static class SurvivalSection
{
    public static void Draw(ResultDocument page, AnalysisResult result, Study study)
    {
        DrawIncidences(page, result, study);
        if (result.Curves is not { Count: > 0 } curves)
        {
            return;
        }

        double end = curves.SelectMany(curve => curve.Points.Select(one => one.Time).Concat(curve.AtRisk.Select(one => one.Time)))
            .Where(time => time > 0).DefaultIfEmpty(1).Max();
        string time = TimeName(result.Formula, study);
        int panels = (curves.Count + SurvivalChart.CurvesMax - 1) / SurvivalChart.CurvesMax;
        bool isWithheld = curves.Any(curve => curve.AtRisk.Any(count => count.Rows is null));
        int perPanel = (curves.Count + panels - 1) / panels;
        bool hasBands = perPanel <= SurvivalChart.BandsMax;
        string intervals = hasBands ? " with pointwise 95% confidence bands" : "; the confidence intervals are in survival.csv";
        page.Figure(
            $"Kaplan-Meier estimates{(HasIntervals(curves) ? intervals : "")}."
            + (result.Statistics?.TryGetValue("logRankPValue", out double p) == true
                ? $" Log-rank test: p {(StudyNumbers.PValue(p) is var text && char.IsAsciiDigit(text[0]) ? "= " : "")}{text}." : "")
            + (study.CellMin > 1 ? $" Each step covers at least {study.CellMin} events, so survival is drawn only "
                + "at the steps." : "")
            + (isWithheld ? " A dash marks a withheld count." : ""),
            string.Concat(
                curves.Chunk(perPanel).Select(some => SurvivalChart.Draw(some, end, time, hasBands, study.CellMin > 1))));
    }

    private static void DrawIncidences(ResultDocument page, AnalysisResult result, Study study)
    {
        SurvivalCurve[] curves =
            [.. (result.Incidences ?? []).Select(curve => new SurvivalCurve($"{curve.Group}: {curve.Event}", curve.Rows, null,
            [.. curve.Points.Select(point =>
                new SurvivalPoint(point.Time, point.Incidence, null, null) { Lower = point.Lower, Upper = point.Upper })]))];
        double end = curves.SelectMany(curve => curve.Points).Select(point => point.Time).Where(time => time > 0)
            .DefaultIfEmpty(1).Max();
        foreach (SurvivalCurve[] some in curves.Chunk(SurvivalChart.BandsMax))
        {
            page.Figure($"Aalen-Johansen estimates{(HasIntervals(some) ? " with pointwise 95% confidence intervals" : "")}.",
                SurvivalChart.Draw(
                    some, end, TimeName(result.Formula, study), hasBands: true, study.CellMin > 1, isIncidence: true));
        }
    }

    private static bool HasIntervals(IEnumerable<SurvivalCurve> curves) =>
        curves.Any(curve => curve.Points.Any(point => point.Lower is not null));

    private static string TimeName(string? formula, Study study) =>
        formula?.Split('(', ',') is [_, var first, _, ..] && study.Find(first.Trim(' ', '`')) is { } column
            ? $"{column.Name}{(column.Unit is { } unit ? $" ({unit})" : "")}" : "Time";
}
