namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>Describes a fitted formula for the rules of findings.</summary>
internal static class FormulaFit
{
    /// <param name="score">The score on the analysed rows; null if there is none.</param>
    /// <param name="effects">For each design column, a multiple of the variance that it adds to the linear predictor.</param>
    public static TableFit Describe(Design design, FitScore? score, IEnumerable<double> effects) =>
        new((design.Frame.Time ?? design.Frame.Response.Variable).Label)
        {
            Scores = score is null ? [] : [score],
            RankColumns = () => RankColumns(design, effects),
            Source = ColumnSource.Formula,
        };

    /// <summary>A term's effect is divided equally among the table's columns that it reads.</summary>
    private static ColumnShare[] RankColumns(Design design, IEnumerable<double> effects)
    {
        Dictionary<string, double> sums = [];
        foreach ((DesignColumn term, double effect) in design.Columns.Zip(effects))
        {
            StudyColumn[] inputs = [.. term.Factors.SelectMany(factor => design.Frame.Variables[factor.Variable].Inputs)];
            foreach (StudyColumn input in inputs)
            {
                sums[input.Name] = sums.GetValueOrDefault(input.Name) + (effect / inputs.Length);
            }
        }

        double total = sums.Values.Sum();
        return double.IsNormal(total)
            ? [.. sums.Select(each => new ColumnShare(each.Key, each.Value / total)).OrderByDescending(each => each.Share)]
            : [];
    }
}
