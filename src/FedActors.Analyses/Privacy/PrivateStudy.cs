using FedActors.Analyses.Fitters.PrivateModels;
using FedActors.Analyses.PrivateMethods;

namespace FedActors.Analyses.Privacy;

/// <summary>
/// A run with <c>person-privacy</c>, built from its settings alone. The command, the seed node and every site build the same
/// one, so each error is found before any row is read.
/// </summary>
internal sealed class PrivateStudy
{
    private readonly MethodCatalogue _methods;
    private readonly int[] _surveyed;

    /// <exception cref="AnalysisException">The run cannot be computed under the guarantee.</exception>
    public PrivateStudy(StudyPlan plan, DataRequest data, MethodCatalogue methods)
    {
        (Plan, _methods, Filter) = (plan, methods, data.Where is { } where ? RowFilter.Parse(where) : null);
        AnalysisNeeds needs = StudyNeeds.Of(plan, methods);
        needs = plan.ScoresModel ? needs with { UsesFeatures = false } : needs;
        if (Problem(data, needs) is { } problem)
        {
            throw new AnalysisException(problem);
        }

        Columns = DeclaredColumns.Of(
            plan, needs with { Categorical = [.. needs.Categorical, .. plan.Analyses.SelectMany(PrivateCatalogue.Outcomes)] },
            data);
        Label = plan.HoldsOut ? needs.Outcome : null;
        int[] numbers =
            [.. Enumerable.Range(0, Columns.Count).Where(i => DataRequest.Names(Privacy.Numbers ?? [], Columns[i].Name))];
        int[] outcomes = Array.FindAll(numbers, i => needs.Outcome is not { } name || DataRequest.Names([name], Columns[i].Name));

        // A saved model brings the scales of its inputs.
        _surveyed = plan.ScoresModel ? outcomes : numbers;
        Survey = _surveyed is [] ? null : new ScaleSurvey(_surveyed, outcomes);
        if (plan.HoldsOut)
        {
            var settings = new AnalysisSettings(plan.Analyses[0].Settings);
            TestShare = settings.Number("test-share", CsvOptions.TestShareDefault);
            Pictures = FixedFilters.Read(settings);
        }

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

    public double TestShare { get; }

    public PersonPrivacy Privacy => Plan.Privacy!;

    public RowFilter? Filter { get; }

    public IReadOnlyList<StudyColumn> Columns { get; }

    /// <summary>Null if all bounds are declared.</summary>
    public ScaleSurvey? Survey { get; }

    /// <summary>Turns images into rows; null if the run reads tables.</summary>
    public FixedFilters? Pictures { get; }

    /// <summary>The positions of the columns in which a row must have a value.</summary>
    public int[] Required { get; }

    /// <summary>A digest of what the run asks, whatever its name and its sites.</summary>
    public string Subject { get; }

    /// <summary>The latest recipe that changes this run's queries.</summary>
    public PrivateRecipe Recipe =>
        Survey is not null || (Plan.HoldsOut && Privacy.Numbers is not null) ? PrivateRecipe.Reviewed : PrivateRecipe.First;

    private string? Label { get; }

    /// <param name="colluders">The highest number that a site demands.</param>
    public Study For(IReadOnlyList<string> sites, bool isMasked, int colluders) => new(Columns, sites)
    {
        IsMasked = isMasked, Seed = Privacy.Seed, Label = Label, Recipe = Recipe,
        Privacy = StateGuarantee(sites.Count, isMasked, colluders),
    };

    public StudyGuarantee StateGuarantee(int sites, bool isMasked, int colluders) => new(
        Privacy.Epsilon, Privacy.Delta,
        Math.Min(sites - 1, isMasked ? Math.Max(colluders, Privacy.Colluders ?? 0) : int.MaxValue),
        Privacy.RowsPerPerson, Privacy.SitesPerPerson)
    {
        AveragesRows = Plan.HoldsOut && Privacy.Numbers is not null, IsOfImages = Pictures is not null,
    };

    /// <summary>Returns the study with the bounds that the survey has found.</summary>
    /// <exception cref="AnalysisException">The scales do not fit the run.</exception>
    public Study Apply(MeasuredScales? scales, Study study)
    {
        if (scales is null && Survey is null)
        {
            return study;
        }

        if (scales is not { Left: >= 0.5 and <= 1 } || scales.Bounds.Length != _surveyed.Length
            || !scales.Bounds.All(PersonPrivacy.AreBounds))
        {
            throw new AnalysisException("the query's scales do not fit person-privacy.numbers.");
        }

        StudyColumn[] columns = [.. study.Columns];
        foreach ((int place, double[] bounds) in _surveyed.Zip(scales.Bounds))
        {
            bool isTime =
                bounds[1] > 0 && DataRequest.Names(Plan.Analyses.SelectMany(PrivateCatalogue.Times), columns[place].Name);
            columns[place] = columns[place] with { Bounds = isTime ? [0, bounds[1]] : bounds };
        }

        return study with { Columns = columns };
    }

    /// <summary>Adds to a result what the survey has cost, and which scales it could not find.</summary>
    public AnalysisResult NoteScales(AnalysisResult result, MeasuredScales? scales)
    {
        if (scales is null)
        {
            return result;
        }

        string cost = $"Measuring the scales of the numbers took {1 - scales.Left:0%} of the budget.";
        result = result with { Method = result.Method is null ? cost : $"{result.Method} {cost}" };
        string[] hidden = [.. scales.Hidden.Select(column => Columns[_surveyed[column]].Name)];
        return hidden is [] ? result : result with
        {
            Warnings =
            [
                .. result.Warnings ?? [],
                $"The noise hides the scale of {Quote.List(hidden)}, so the run assumed values from 0 to 1. Such a column may be "
                + $"mostly zero, empty or text. If you know its range, declare it in {PersonPrivacy.Name}.bounds.",
            ],
        };
    }

    /// <summary>
    /// A person's own pseudo-random number decides whether they train or test, so no other person can change it.
    /// </summary>
    public bool IsAmong(AskedPeople people, double[][] person) =>
        people == AskedPeople.All || (person[0][^1] < TestShare) == (people == AskedPeople.Test);

    /// <inheritdoc cref="PrivateQuery.Question"/>
    public string QuestionOf(Study study) =>
        new PrivateQuery(Subject, study.Sites, study.IsMasked, study.Privacy!.Colluders, 0, [])
        {
            Recipe = study.Recipe, Core = study.Core,
        }.Question();

    public PrivateAnalysis[] Create(Study study) =>
        [.. Plan.Analyses.Select(analysis => PrivateCatalogue.Create(analysis, _methods, study, Privacy))];

    private static bool UsesBins(AnalysisSpec analysis) =>
        analysis.Kind == "describe" || (analysis.Kind == "kaplan-meier" && !analysis.Settings.ContainsKey("grid"));

    private IEnumerable<string> Declared =>
        [.. Privacy.Bounds.Keys, .. Privacy.Numbers ?? [], .. Privacy.Levels.Keys, .. Plan.Levels?.Keys ?? []];

    private bool AreDeclared(IEnumerable<string> columns) =>
        columns.Select(name => Wording.Key(name)).ToHashSet().SetEquals(Declared.Select(name => Wording.Key(name)));

    private string? Problem(DataRequest data, AnalysisNeeds needs) => Plan switch
    {
        _ when !Privacy.IsValid() || Plan.Analyses is [] => "a setting is out of range.",
        _ when Plan.Analyses.Any(analysis => analysis.Kind == "cox") => PrivateCatalogue.NoSensitivity("cox"),
        { Validation: not null } => "cross-validation would spend the budget once for each fold. Remove the validation section.",
        _ when data.TimeColumn is not null =>
            "one person's rows could move others among the latest rows, which the noise does not cover. Remove data.time-column.",
        _ when data.HasExpressions || needs.Expressions.Count > 0 =>
            "expressions are not supported. Use plain columns and comparisons, or ask the sites to derive the column.",
        _ when data.Ignored.Any(name => Privacy.Numbers is null || DataRequest.Names(Declared, name))
            || (data.Columns is not [] && !AreDeclared(data.Columns.Concat(needs.Columns))) =>
            "the run reads only columns that have bounds or levels. Remove data.columns and data.ignored.",
        { TrainsModel: true } when needs.Outcome is null => "the run must name the column to predict. Set data.label.",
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
