namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>
/// The disclosure rules for fitting a model. No term or outcome may single out a few rows, because the sums would then disclose
/// the values of those rows. The rules apply to a site's own rows if the site's contribution to the sums is identifiable, and
/// otherwise to the totals of all sites.
/// </summary>
internal static class ModelDisclosure
{
    /// <summary>
    /// DataSHIELD uses the same limit. A model with fewer rows per coefficient almost reproduces the individual rows.
    /// </summary>
    private const int RowsPerCoefficientMin = 3;

    public static SumLayout AddTo(SumLayout layout, ModelFrame frame) =>
        layout.Fixed(SumTopic.Terms, "cells", ChecksTotals(frame) ? TermCells.Of(frame).Sum(term => term.Length) : 0);

    public static void RequireRows(ISiteData data)
    {
        if (!data.CountsOverAllSites && Threshold.IsFew(data.People.All, data.CellMin))
        {
            throw new DisclosureException($"the site has fewer complete rows than node.policy.cell-min = {data.CellMin}");
        }
    }

    /// <param name="levels">The levels that have rows at this site.</param>
    public static void CheckSite(ModelFrame frame, ISiteData data, int[][] levels, SumWriter sum)
    {
        if (data is { CellMin: > 1, Rows: > 0, CountsOverAllSites: false } && WhyAttributable(frame, data, levels) is { } reason)
        {
            TermCells? rare = TermCells.Of(frame)
                .Find(term => term.HasFew(term.Count(data), data.CellMin, data.People.Repeat) || term.IsNearlyConstant(data));
            string? problem = rare is not null
                ? $"{rare.Name} singles out fewer {data.People.Unit} than node.policy.cell-min = {data.CellMin}"
                : Design.ColumnsOf(frame, levels).Count * RowsPerCoefficientMin > data.People.All
                ? $"the site has fewer than {RowsPerCoefficientMin} {data.People.Unit} for each coefficient" : null;
            if (problem is not null)
            {
                throw new DisclosureException($"{problem}, and {reason}");
            }
        }

        if (ChecksTotals(frame) && data.IsMasked)
        {
            TermCells.Of(frame).SelectMany(term => term.Count(data)).ToArray().CopyTo(sum.Integers("cells"));
        }
    }

    public static void CheckTotal(ModelFrame frame, long people, int coefficients, SumReader total)
    {
        if (frame.Study.CellMin > 1 && coefficients * RowsPerCoefficientMin > people)
        {
            throw new AnalysisException(
                $"the model has {coefficients} coefficients for {people} {frame.Study.Unit}, but the sites' disclosure rules "
                + $"require {RowsPerCoefficientMin} {frame.Study.Unit} for each coefficient. Use fewer terms or "
                + "levels.") { Setting = "formula" };
        }

        ReadOnlySpan<long> counts = total.Integers("cells");
        foreach (TermCells term in ChecksTotals(frame) ? TermCells.Of(frame) : [])
        {
            if (term.HasFew(counts[..term.Length], frame.Study.CellMin, frame.Study.CountsPeople))
            {
                throw new AnalysisException(
                    $"across all sites, {term.Name} singles out fewer {frame.Study.Unit} than the sites' disclosure "
                    + $"threshold of {frame.Study.CellMin} (node.policy.cell-min). Merge rare values, remove the term, or add "
                    + "sites.") { Setting = "formula" };
            }

            counts = counts[term.Length..];
        }
    }

    private static bool ChecksTotals(ModelFrame frame) => frame.Study is { IsMasked: true, CellMin: > 1 };

    private static string? WhyAttributable(ModelFrame frame, ISiteData data, int[][] levels) =>
        !data.IsMasked ? "secure aggregation is off. Use secure aggregation with three or more sites, merge rare values, or "
            + "use fewer terms"
        : frame.Variables.Where(
            (variable, index) => levels[index].Length == 1 || variable.Inputs.Contains(frame.Study.Find(Study.SiteColumn)))
            .FirstOrDefault() is { } own
        ? $"the term {own.Name} can reveal this site's part of the masked sums. Remove that term, or merge rare values" : null;
}
