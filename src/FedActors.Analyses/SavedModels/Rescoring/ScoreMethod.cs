namespace FedActors.Analyses.SavedModels.Rescoring;

/// <summary>Scores a saved model on the sites' test rows. A run file selects it with <c>run.rounds = 0</c>.</summary>
/// <param name="fitters">The methods whose models can be scored.</param>
internal sealed class ScoreMethod(params IAnalysisMethod[] fitters) : IAnalysisMethod
{
    /// <summary>The settings that <see cref="ScoredModel.PlanScoring"/> adds to those of the fit.</summary>
    public const string FittedBy = "fitted-by", Digest = "model-digest", Columns = "columns";

    public string Kind => StudyPlan.ScoreKind;

    /// <summary>Always empty, because this method's settings are derived from the model's file.</summary>
    public IReadOnlyList<AnalysisSetting> Settings => [];

    /// <summary>Scoring reads a table as the fit did, so the same rules on rows, columns and expressions apply.</summary>
    public AnalysisNeeds Needs(AnalysisSettings settings)
    {
        IAnalysisMethod fitter = FindFitter(settings);
        AnalysisNeeds needs = fitter.Needs(settings);
        IReadOnlyList<string> columns = settings.Texts(Columns);
        return needs with
        {
            Summary = $"the scores of a saved model ({fitter.Kind}) on the test rows; nothing is trained",
            Columns = needs.UsesAllColumns ? columns : needs.Columns,
            OptionalColumns = columns,
            UsesAllColumns = false,
            Permissions = needs.Permissions & SitePermissions.Expressions,
            GrowsTrees = false,
        };
    }

    public Computation Create(AnalysisSettings settings, Study study) =>
        Computation.Of(new ScoreComputation(FindFitter(settings), settings, study), ScoreJson.Default);

    public IAnalysisMethod FindFitter(AnalysisSettings settings) =>
        Array.Find(fitters, fitter => fitter.Kind == settings.Text(FittedBy, ""))
        ?? throw new AnalysisException("to score a saved model, remove this section, and set model.from and run.rounds = 0.");
}
