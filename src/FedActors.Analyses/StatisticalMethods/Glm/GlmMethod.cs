using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Preparation;

namespace FedActors.Analyses.StatisticalMethods.Glm;

/// <summary>Fits generalised linear models, with the same result as a fit to the pooled rows of all sites.</summary>
internal sealed class GlmMethod : IPredictiveMethod
{
    public string Kind => "glm";

    public IReadOnlyList<AnalysisSetting> Settings { get; } =
    [
        new("formula", "The model in R's notation, such as \"disease ~ age + sex + age:sex\"."),
        new("family", "The outcome's distribution: binomial (logistic regression), gaussian (linear regression) or poisson "
            + "(counts and rates)."),
        new("event", "The outcome value that counts as the event, for family = binomial. The default is 1 or \"yes\". For any "
            + "other pair of text values, the default is the second level."),
        new("robust", "Whether standard errors are robust (sandwich, HC0), and clustered by data.csv.group where a site sets "
            + "it. By default, they are robust if people have several rows, or if counts are overdispersed."),
        new("ridge", "The strength of the ridge (L2) penalty. The sum of squared coefficients, excluding the intercept, is "
            + "multiplied by this value and added to the deviance. The default is 0."),
    ];

    public AnalysisNeeds Needs(AnalysisSettings settings)
    {
        var options = GlmOptions.Read(settings);
        return options.Formula.Needs($"{options.Family.Title}: {options.Formula.Text}", options.Event);
    }

    public Computation Create(AnalysisSettings settings, Study study) => Create(GlmOptions.Read(settings), study);

    /// <summary>A fold's model only predicts, so it needs no robust errors.</summary>
    public Computation CreateForFold(AnalysisSettings settings, Study study) => Create(
        GlmOptions.Read(settings) with { Errors = StandardErrors.Plain }, study with { ChecksOutcomes = false });

    public PredictionKind KindOfPrediction(AnalysisSettings settings) =>
        GlmOptions.Read(settings).Family == Family.Binomial ? PredictionKind.Probability : PredictionKind.Mean;

    public Predicted Predict(AnalysisSettings settings, Study study, JsonElement model, ISiteData data)
    {
        var options = GlmOptions.Read(settings);
        GlmModel fitted = model.Deserialize(GlmJson.Default.GlmModel)!;
        var design = new Design(options.FrameIn(PreparedModel.StudyOf(model, study)), fitted.Coding);
        return new Predicted(
            [.. design.LinearPredictor(data, fitted.Coefficients).Select(options.Family.Mean)], design.Frame.Outcome(data));
    }

    private static Computation Create(GlmOptions options, Study study) =>
        PreparedModel.Of(study, options.FrameIn, frame => Computation.Of(new GlmComputation(options, frame), GlmJson.Default));
}
