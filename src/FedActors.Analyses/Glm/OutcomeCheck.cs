namespace FedActors.Analyses.Glm;

/// <summary>Lets each site say, with one bit in its answer, that a logistic model is worse than guessing on its rows.</summary>
internal sealed class OutcomeCheck(Family family, Study study)
{
    private const string Field = "reversed outcome";

    public SumLayout AddTo(SumLayout layout, GlmStage stage) => IsAsked(stage) ? layout.Fixed(Field, study.Sites.Count) : layout;

    public bool IsAnswered(GlmStage stage, ISiteData data) =>
        IsAsked(stage) && data.Permits(SitePermissions.TestScores | SitePermissions.FiguresBySite);

    public void Answer(double[] predictors, double[] outcomes, ISiteData data, SumWriter sum)
    {
        double skill = Correlate(predictors, outcomes) * Math.Sqrt(data.People.All);
        if (LabelCheck.IsReversed(skill, study.Sites.Count)
            && data.People.CountByCell(2, row => (int)outcomes[row]).All(people => people >= data.CellMin))
        {
            sum.Integers(Field)[data.Site] = 1;
        }
    }

    /// <summary>Returns the sites that have set their bit; null if there are none.</summary>
    public string[]? Read(GlmStage stage, SumReader total)
    {
        long[] bits = IsAsked(stage) ? total.Integers(Field) : [];
        return bits.Any(bit => bit != 0) ? [.. study.Sites.Where((_, site) => bits[site] != 0)] : null;
    }

    private bool IsAsked(GlmStage stage) => study.ChecksOutcomes && family == Family.Binomial && stage == GlmStage.Newton;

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
