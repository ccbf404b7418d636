using FedActors.Analyses.Fitters.PrivateModels;
using FedActors.Analyses.PrivateMethods;
using FedActors.Analyses.SavedModels.Rescoring;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.Privacy;

/// <summary>Chooses the private form of each method.</summary>
internal static class PrivateCatalogue
{
    public static string NoSensitivity(string kind) => $"the method \"{kind}\" declares no sensitivity, so its results cannot be "
        + "made private. Use count-people, describe, kaplan-meier, glm or trees. Your own method can call WithSensitivity.";

    public static PrivateAnalysis Create(AnalysisSpec analysis, MethodCatalogue methods, Study study, PersonPrivacy privacy)
    {
        var settings = new AnalysisSettings(analysis.Settings);
        bool testsAtEnd = privacy.Numbers is not null || study.Recipe == PrivateRecipe.Elastic;
        return analysis.Kind switch
        {
            StudyPlan.CountKind => new NoisyCount().ToAnalysis(),
            StudyPlan.TreesKind => new NoisyBoosting(settings, study, testsAtEnd).ToAnalysis(),
            StudyPlan.PrivateModelKind => new NoisyDescent(settings, study).ToAnalysis(),
            StudyPlan.ScoreKind => new NoisyScoring(settings, study).ToAnalysis(),
            "describe" => new NoisyDescription(settings, study, privacy.Bins).ToAnalysis(),
            "kaplan-meier" => new NoisyCurves(settings, study, privacy.Bins).ToAnalysis(),
            "glm" => new NoisyRegression(settings, study).ToAnalysis(),
            _ => SingleRows.Of(StudyNeeds.MethodOf(analysis, methods).Create(settings, study), study),
        };
    }

    /// <summary>Returns the outcome if it needs levels, although the exact method would also take numbers.</summary>
    public static IEnumerable<string> Outcomes(AnalysisSpec analysis)
    {
        var settings = new AnalysisSettings(analysis.Settings);
        return StudyPlan.IsModelKind(analysis.Kind) && !settings.Flag("regression") ? [settings.Text("label")]
            : analysis.Kind == "kaplan-meier" || (analysis.Kind == "glm" && settings.Text("family") == "binomial")
                ? Formula.Parse(settings.Text("formula"), analysis.Kind != "glm").Outcome.Columns.Select(column => column.Text)
            : [];
    }

    /// <summary>Returns the column of a survival analysis's times, whose lower bound is zero.</summary>
    public static IEnumerable<string> Times(AnalysisSpec analysis) => analysis.Kind == "kaplan-meier"
        ? [Formula.Parse(new AnalysisSettings(analysis.Settings).Text("formula"), true).LeftColumns.First().Text]
        : [];

    /// <summary>Gives a user's computation each row as a table of its own, with the numbers clamped to their bounds.</summary>
    private sealed class SingleRows(Computation computation, Study study) : IAnswersByRow
    {
        public static PrivateAnalysis Of(Computation computation, Study study) =>
            new(computation, new SingleRows(computation, study));

        public double[] Encode(double[] row) => [.. study.Columns.Select((column, i) => column.Clamp(row[i]))];

        public RowAnswer Answer(JsonElement query)
        {
            SumLayout layout = computation.Layout(query);
            return (row, sum) =>
            {
                (var own, int at) = (new SumWriter(layout), 0);
                var columns = study.Columns.Zip(row).ToDictionary(each => each.First.Name, each => new[] { each.Second });
                computation.Answer(query, new SiteData(1, columns) { IsMasked = study.IsMasked }, own);
                foreach (AnswerField field in layout.Fields)
                {
                    for (int i = 0; i < field.Length; i++)
                    {
                        sum.Add(at++, field.Kind == FieldKind.Exact ? own.Values(field.Name)[i] : own.Integers(field.Name)[i]);
                    }
                }
            };
        }
    }
}
