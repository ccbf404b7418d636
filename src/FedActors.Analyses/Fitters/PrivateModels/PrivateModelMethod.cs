namespace FedActors.Analyses.Fitters.PrivateModels;

/// <summary>The linear models and networks of a run with <c>person-privacy</c>. They have no exact form as a study.</summary>
internal sealed class PrivateModelMethod : IAnalysisMethod
{
    public string Kind => StudyPlan.PrivateModelKind;

    int IAnalysisMethod.RoundsMax => int.MaxValue;

    /// <summary>Always empty, because this method's settings are derived from the settings of the training run.</summary>
    public IReadOnlyList<AnalysisSetting> Settings => [];

    public AnalysisNeeds Needs(AnalysisSettings settings)
    {
        string label = settings.Text("label", "");
        var needs = new AnalysisNeeds($"a private model that predicts {label}", []) { UsesFeatures = !settings.Has("picture") };
        return label is "" ? needs : needs.WithLabel(label, settings.Flag("regression"));
    }

    public Computation Create(AnalysisSettings settings, Study study) =>
        throw new AnalysisException($"the method \"{Kind}\" needs {PersonPrivacy.Name}.epsilon.");
}
