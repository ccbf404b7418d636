using FedActors.Analyses.PrivateMethods;

namespace FedActors.Analyses.Privacy;

/// <summary>
/// A run with <c>person-privacy</c>, built from its settings alone. The command, the seed node and every site build the same
/// one, so each error is found before any row is read.
/// </summary>
internal sealed class PrivateStudy
{
    private readonly MethodCatalogue _methods;

    /// <exception cref="AnalysisException">The run cannot be computed under the guarantee.</exception>
    public PrivateStudy(StudyPlan plan, DataRequest data, MethodCatalogue methods)
    {
        (Plan, _methods, Filter) = (plan, methods, data.Where is { } where ? RowFilter.Parse(where) : null);
        AnalysisNeeds needs = StudyNeeds.Of(plan, methods);
        if (Problem(data, needs) is { } problem)
        {
            throw new AnalysisException(problem);
        }

        Columns = DeclaredColumns.Of(
            plan, needs with { Categorical = [.. needs.Categorical, .. plan.Analyses.SelectMany(PrivateCatalogue.Outcomes)] },
            data);
        Label = plan.TrainsTrees ? needs.Outcome : null;
        Required = [.. Enumerable.Range(0, Columns.Count)
            .Where(i => needs.UsesAllColumns || DataRequest.Names(needs.Columns, Columns[i].Name))];
        Subject = PrivateQuery.DigestOf(
            JsonSerializer.Serialize(plan, PrivacyJson.Default.StudyPlan), data.Set?.ToUpperInvariant() ?? "", $"{Filter}");
        foreach ((AnalysisSpec spec, PrivateAnalysis analysis) in plan.Analyses.Zip(Create(new Study(Columns, []))))
        {
            if (analysis.Steps.Ask(analysis.Steps.Start()) is not { } first || analysis.Steps.Layout(first).Sensitivity is null)
            {
                throw new AnalysisException(PrivateCatalogue.NoSensitivity(spec.Kind));
            }
        }
    }

    public StudyPlan Plan { get; }

    public PersonPrivacy Privacy => Plan.Privacy!;

    public RowFilter? Filter { get; }

    public IReadOnlyList<StudyColumn> Columns { get; }

    /// <summary>The positions of the columns in which a row must have a value.</summary>
    public int[] Required { get; }

    /// <summary>A digest of what the run asks, whatever its name and its sites.</summary>
    public string Subject { get; }

    private string? Label { get; }

    /// <param name="colluders">The highest number that a site demands.</param>
    public Study For(IReadOnlyList<string> sites, bool isMasked, int colluders) => new(Columns, sites)
    {
        IsMasked = isMasked, Seed = Privacy.Seed, Label = Label,
        Privacy = new(Privacy.Epsilon, Privacy.Delta,
            Math.Min(sites.Count - 1, isMasked ? Math.Max(colluders, Privacy.Colluders ?? 0) : int.MaxValue),
            Privacy.RowsPerPerson, Privacy.SitesPerPerson),
    };

    /// <inheritdoc cref="PrivateQuery.Question"/>
    public string QuestionOf(Study study) =>
        new PrivateQuery(Subject, study.Sites, study.IsMasked, study.Privacy!.Colluders, 0, []).Question();

    public PrivateAnalysis[] Create(Study study) =>
        [.. Plan.Analyses.Select(analysis => PrivateCatalogue.Create(analysis, _methods, study, Privacy))];

    private static bool UsesBins(AnalysisSpec analysis) =>
        analysis.Kind == "describe" || (analysis.Kind == "kaplan-meier" && !analysis.Settings.ContainsKey("grid"));

    private bool AreDeclared(IEnumerable<string> columns) => columns.Select(name => Wording.Key(name)).ToHashSet().SetEquals(
        Privacy.Bounds.Keys.Concat(Privacy.Levels.Keys).Concat(Plan.Levels?.Keys ?? []).Select(name => Wording.Key(name)));

    private string? Problem(DataRequest data, AnalysisNeeds needs) => Plan switch
    {
        _ when !Privacy.IsValid() || Plan.Analyses is [] => "a setting is out of range.",
        _ when Plan.Analyses.Any(analysis => analysis.Kind == "cox") => PrivateCatalogue.NoSensitivity("cox"),
        { Validation: not null } => "cross-validation would spend the budget once for each fold. Remove the validation section.",
        _ when data.TimeColumn is not null =>
            "one person's rows could move others among the latest rows, which the noise does not cover. Remove data.time-column.",
        _ when data.HasExpressions || needs.Expressions.Count > 0 =>
            "expressions are not supported. Use plain columns and comparisons, or ask the sites to derive the column.",
        _ when data.Ignored.Count > 0 || (data.Columns is not [] && !AreDeclared(data.Columns.Concat(needs.Columns))) =>
            "the run reads only columns that have bounds or levels. Remove data.columns and data.ignored.",
        { TrainsTrees: true } when needs.Outcome is null => "the run must name the column to predict. Set data.label.",
        { Analyses.Count: > 1 } when Plan.Analyses.Any(analysis => analysis.Kind == StudyPlan.CountKind) =>
            "a count must be its run's only analysis. Start it as a separate run.",
        { CountsPeople: true, Privacy.RowsPerPerson: > 1 } => "a count takes each person once. Remove rows-per-person.",
        { Privacy.RowsPerPerson: > 1 } when Plan.Analyses.Any(analysis => analysis.Kind is "glm" or "kaplan-meier") =>
            "confidence intervals need independent rows. Remove rows-per-person.",
        { Privacy.Bins: not PersonPrivacy.BinsDefault } when !Plan.Analyses.Any(UsesBins) =>
            "bins applies only to describe, and to kaplan-meier without a grid. Remove it.",
        _ => null,
    };
}
