using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters;

/// <param name="Tested">The state of the fit that holds out the latest rows.</param>
internal sealed record RefitState(JsonElement Tested)
{
    /// <summary>The state of the fit to all rows; null until it has had a sum.</summary>
    public JsonElement? Refit { get; init; }

    /// <summary>The number of refits that a change of the sites has ended.</summary>
    public int Abandoned { get; init; }

    /// <summary>Whether a site of the tested fit is absent. A refit would forget its rows.</summary>
    public bool LacksSites { get; init; }
}

/// <param name="Fit">0 for the tested fit. Refits are numbered from 1.</param>
internal sealed record RefitQuery(int Fit, JsonElement Query);

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(RefitState))]
[JsonSerializable(typeof(RefitQuery))]
internal sealed partial class RefitJson : JsonSerializerContext;

/// <summary>
/// Fits a model without the latest rows, fits it again with them, and scores the first fit on them. The result has the scores of
/// the first model and the weights of the second.
/// </summary>
internal sealed class Refitting(Computation tested, Computation refit)
    : IComputation<RefitState, RefitQuery>, IReportsProgress<RefitState>, IFinishesEarly<RefitState>,
        IFollowsAttendance<RefitState>, IImmutableMessages
{
    /// <summary>Each fit costs about as much as the other.</summary>
    public const int Fits = 2;

    private const string StagePrefix = "refit, ", TrainingRows = "trainingRows";

    public static Computation Create(IAnalysisMethod method, AnalysisSpec analysis, Study study)
    {
        AnalysisSpec again =
            analysis.With(TreeOptions.TestedShareSetting, analysis.Settings["test-share"][0]).With("test-share", "0");
        Study Watch(Func<RunOutlook, RunOutlook> adapt) => study.Foresee is not { } foresee
            ? study
            : study with { Foresee = outlook => foresee(adapt(outlook with { Cost = outlook.Cost?.Repeat(Fits) })) };

        // The learning curve is that of the tested fit.
        Study first = Watch(outlook => outlook with { Left = outlook.Done + (Fits * outlook.Left) });
        Study second = Watch(outlook => outlook with { Stage = StagePrefix + outlook.Stage }) with { Observe = null };
        var both = new Refitting(method.Create(new(analysis.Settings), first), method.Create(new(again.Settings), second));
        return Computation.Of(both, RefitJson.Default);
    }

    public RefitState Start() => new(tested.Start());

    public RefitQuery? Ask(RefitState state)
    {
        if (FindPending(state) is { } pending)
        {
            return new(1 + state.Abandoned, refit.Ask(pending)!.Value);
        }

        return tested.Ask(state.Tested) is { } query ? new(Fit: 0, query) : null;
    }

    public string? Progress(RefitState state) =>
        FindPending(state) is { } pending ? StagePrefix + refit.Progress(pending) : tested.Progress(state.Tested);

    public SumLayout Layout(RefitQuery query) => Select(query).Layout(query.Query);

    public void Answer(RefitQuery query, ISiteData data, SumWriter sum)
    {
        if (data.Times is null)
        {
            throw new DisclosureException("the study is to be refitted, but the site does not hold out its latest rows");
        }

        data.CacheFor(query.Fit);
        Select(query).Answer(query.Query, data, sum);
    }

    public RefitState Update(RefitState state, SumReader total) => FindPending(state) is { } pending
        ? state with { Refit = refit.Update(pending, total) }
        : state with { Tested = tested.Update(state.Tested, total) };

    public RefitState? Regroup(RefitState state, CohortChange change)
    {
        if (tested.Regroup(state.Tested, change) is not { } next)
        {
            return null;
        }

        JsonElement? kept = state.Refit is { } begun ? RegroupRefit(begun, change) : null;
        int abandoned = state.Abandoned + (state.Refit is not null && kept is null ? 1 : 0);
        return new(next) { Refit = kept, Abandoned = abandoned, LacksSites = change.Absent is not [] };
    }

    public bool IsScoring(RefitState state) => tested.IsScoring(state.Tested) && FindPending(state) is null;

    public AnalysisResult Finish(RefitState state)
    {
        AnalysisResult first = tested.Finish(state.Tested);
        if (state.Refit is not { } ended)
        {
            return KeepTested(first, "a site was absent, and a refit would have forgotten its rows");
        }

        AnalysisResult second = refit.Finish(ended);
        if (CountRows(second) <= CountRows(first))
        {
            return KeepTested(first, "no site has enough of them for its node.policy.cell-min");
        }

        string choices = second.Method == first.Method ? "" : $" {second.Method}";
        return first with
        {
            Method = $"{first.Method} That model has the test scores. The saved one is a refit with the test rows.{choices}",
            Statistics = second.Statistics, FittedSites = second.FittedSites, Model = second.Model, TestedModel = first.Model,
            Training = first.Training! with { Summary = first.Training.Summary! with { IsRefitted = true } },
        };
    }

    public AnalysisResult? FinishEarly(RefitState state) => tested.FinishEarly(state.Tested);

    private static double? CountRows(AnalysisResult result) =>
        result.Statistics!.TryGetValue(TrainingRows, out double rows) ? rows : null;

    private static AnalysisResult KeepTested(AnalysisResult result, string reason)
    {
        string note = $"The model was not fitted again with the latest rows, because {reason}.";
        return result with { Training = result.Training! with { Summary = result.Training.Summary!.WithNote(note) } };
    }

    private Computation Select(RefitQuery query) => query.Fit == 0 ? tested : refit;

    /// <summary>Returns the refit's state if the next query is its own. Scores come last, as in any other run.</summary>
    private JsonElement? FindPending(RefitState state)
    {
        if (state.LacksSites || !tested.IsScoring(state.Tested))
        {
            return null;
        }

        JsonElement pending = state.Refit ?? refit.Start();
        return refit.Ask(pending) is null ? null : pending;
    }

    /// <summary>A refit has the same sites throughout. Returns null if it must begin again.</summary>
    private JsonElement? RegroupRefit(JsonElement begun, CohortChange change)
    {
        if (change is not { Newcomers: [], EarlierColumns: null })
        {
            return null;
        }

        if (refit.Ask(begun) is null)
        {
            return begun;
        }

        return change.Absent is [] ? refit.Regroup(begun, change) : null;
    }
}
