using FedActors.Analyses.Fitters;

namespace FedActors.Analyses.Studies;

/// <summary>Builds the computations of a plan. The seed node and every site build identical computations.</summary>
internal static class StudyComputations
{
    /// <summary>The field to which each site adds 1, so that the seed node can check that a total is complete.</summary>
    public const string SitesField = "sites";

    /// <exception cref="AnalysisException">The settings do not match the study's columns.</exception>
    public static Computation Create(AnalysisSpec analysis, StudyPlan plan, MethodCatalogue methods, Study study)
    {
        if (analysis.Kind == StudyPlan.CountKind && !plan.CountsPeople)
        {
            throw new AnalysisException("a count must be its run's only analysis. Start it as a separate run.");
        }

        // The label may come from the sites' settings instead of the run file, so take it from the study.
        analysis = study.Label is not { } label ? analysis
            : analysis.With("label", label).With("regression", study.Column(label).Levels is null ? "true" : "false");

        // Each site has added its own test-share setting to its copy of the plan. The seed node only needs to know that test
        // rows exist, so it uses the default value.
        analysis = study.Label is null || analysis.Settings.ContainsKey("test-share") ? analysis
            : analysis.With("test-share", $"{CsvOptions.TestShareDefault}");
        IAnalysisMethod method = StudyNeeds.MethodOf(analysis, methods);
        study = CountsRowsOnly(method) ? study with { CellMin = study.RowsMin, RowsPerPerson = 0 } : study;
        return study.RefitsLatest && plan.RefitsLatest()
            ? Refitting.Create(method, analysis, study)
            : Validated.Wrap(method, analysis, study, plan.Validation);
    }

    /// <summary>A method from another assembly cannot see the people, so it gets its thresholds in rows.</summary>
    public static bool CountsRowsOnly(IAnalysisMethod method) => method.GetType().Assembly != typeof(Study).Assembly;

    /// <summary>Returns the combined answer layout for one round, with a part for each unfinished analysis.</summary>
    /// <param name="layoutOf">
    /// Returns the layout of the analysis at an index of the plan, or null if that analysis has finished.
    /// </param>
    public static SumLayout Layout(StudyPlan plan, Func<int, SumLayout?> layoutOf)
    {
        SumLayout layout = new SumLayout().Fixed(SumTopic.Presence, SitesField);
        foreach ((int i, AnalysisSpec analysis) in plan.Analyses.Index())
        {
            layout = layoutOf(i) is { } part ? layout.Part(analysis.Name, part) : layout;
        }

        return layout;
    }
}
