namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>Lets each site say, with one bit in its answer, that a model gives its rows with an event the lower risks.</summary>
internal sealed class OutcomeCheck(Study study)
{
    private const string Field = "reversed outcome";

    public static bool IsPermitted(ISiteData data) => data.Permits(SitePermissions.TestScores | SitePermissions.FiguresBySite);

    public SumLayout AddTo(SumLayout layout) => layout.Fixed(SumTopic.Reversal, Field, study.Sites.Count);

    /// <summary>Whether the predictors are clearly lower with an event, and enough people have each outcome to say so.</summary>
    public bool IsReversed(double[] predictors, double[] outcomes, ISiteData data) =>
        LabelCheck.IsReversed(Correlate(predictors, outcomes) * Math.Sqrt(data.People.All), study.Sites.Count)
        && data.People.CountByCell(2, row => (int)outcomes[row]).All(people => people >= data.CellMin);

    public void Answer(double[] predictors, double[] outcomes, ISiteData data, SumWriter sum) =>
        sum.Integers(Field)[data.Site] = IsReversed(predictors, outcomes, data) ? 1 : 0;

    /// <summary>Returns the sites that have set their bit; null if there are none.</summary>
    public string[]? Read(SumReader total)
    {
        long[] bits = total.Integers(Field);
        return bits.Any(bit => bit != 0) ? [.. study.Sites.Where((_, site) => bits[site] != 0)] : null;
    }

    /// <summary>Returns NaN if either is constant.</summary>
    private static double Correlate(double[] predictors, double[] outcomes)
    {
        double sum = 0, squares = 0, products = 0, events = 0, rows = outcomes.Length;
        for (int row = 0; row < outcomes.Length; row++)
        {
            double shifted = predictors[row] - predictors[0];
            (sum, squares) = (sum + shifted, squares + (shifted * shifted));
            (products, events) = (products + (shifted * outcomes[row]), events + outcomes[row]);
        }

        double variances = (squares - (sum * sum / rows)) * events * (1 - (events / rows));
        return variances > 0 ? (products - (sum * events / rows)) / Math.Sqrt(variances) : double.NaN;
    }
}
