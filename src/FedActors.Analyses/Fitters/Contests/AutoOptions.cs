using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests.Costs;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>The validated settings of <c>model.kind = auto</c>.</summary>
internal sealed record AutoOptions(string Label, bool IsRegression)
{
    public const string Linear = "linear", Trees = "trees";

    /// <summary>The families that compete.</summary>
    public IReadOnlyList<string> Candidates { get; init; } = [Linear, Trees];

    /// <summary>
    /// How far ahead the model forecasts, as a <see cref="ForecastSpan"/>; null if it reads each row's own cells.
    /// </summary>
    public string? Horizon { get; init; }

    /// <summary>The column or <see cref="JoinedName"/> that tells a table's series apart; null to use its groups.</summary>
    public string? Series { get; init; }

    /// <summary>The columns whose values are known in advance, so that a forecast may read them in its own row.</summary>
    public IReadOnlyList<string> Known { get; init; } = [];

    public string? TimeColumn { get; init; }

    public double TestShare { get; init; }

    /// <inheritdoc cref="TreeOptions.TestedShare"/>
    public double TestedShare { get; init; }

    /// <summary>The most folds of validation rows. This property is not a setting.</summary>
    public int FoldsMax { get; init; } = TrainingRows.TrialFolds;

    /// <summary>Decides the link; null to infer it from the labels. This property is not a setting.</summary>
    public LabelKind? LabelKind { get; init; }

    public CostEstimate Estimate(CostPlan plan) =>
        new(plan, Candidates.Contains(Linear), Candidates.Contains(Trees), forecasts: Horizon is not null);

    /// <summary>Estimates a run whose nodes are all of this release.</summary>
    public CostEstimate Estimate(ContestSize size) =>
        Estimate(new CostPlan(size) { IsCheap = Horizon is null, AllowsShortTables = true });

    /// <inheritdoc cref="Read(AnalysisSettings)"/>
    public static AutoOptions Read(StudyPlan contest) => Read(new AnalysisSettings(contest.Analyses[0].Settings));

    /// <exception cref="AnalysisException">A setting is invalid.</exception>
    public static AutoOptions Read(AnalysisSettings settings)
    {
        string? Optional(string name) => settings.Has(name) ? settings.Text(name) : null;
        var options = new AutoOptions(settings.Text("label", ""), settings.Flag("regression"))
        {
            Candidates = settings.Texts("candidates"),
            Horizon = Optional("horizon"),
            Series = Optional("series"),
            Known = settings.Texts("known"),
            TimeColumn = Optional("time-column"),
            TestShare = settings.Number("test-share", 0),
            TestedShare = settings.Number(TreeOptions.TestedShareSetting, 0),
        };
        return options.FindFlaw() is var (setting, problem)
            ? throw new AnalysisException(problem) { Setting = setting }
            : options;
    }

    private (string Setting, string Problem)? FindFlaw()
    {
        const string NeedsTime = "needs a time column. Set data.time-column.";
        if (Candidates is [] || Candidates.Except([Linear, Trees]).Any())
        {
            return ("candidates", $"found [{string.Join(", ", Candidates)}]; expected {Linear}, {Trees} or both.");
        }

        if (Horizon is not null && ForecastSpan.Parse(Horizon) is null)
        {
            return ("horizon", $"found \"{Horizon}\"; {ForecastSpan.Expected}");
        }

        if (TimeColumn is null && (Horizon ?? Series) is not null)
        {
            return Horizon is null ? ("series", $"a series {NeedsTime}") : ("horizon", $"a forecast {NeedsTime}");
        }

        if (Horizon is null && Known is not [])
        {
            return ("known", "this setting needs model.horizon. Without a horizon, every column of a row counts as known.");
        }

        if (DataRequest.Names(Known, Label))
        {
            return ("known", $"found \"{Label}\", which is the column to predict. Remove it.");
        }

        if (JoinedName.Parse(TimeColumn)?.Columns.FirstOrDefault(column => DataRequest.Names(Known, column)) is { } part)
        {
            return ("known", $"found \"{part}\", which is a part of the time and so always known. Remove it.");
        }

        string[] taken = [Label, .. JoinedName.ListColumns(TimeColumn)];
        return JoinedName.ListColumns(Series).FirstOrDefault(column => DataRequest.Names(taken, column)) is { } twice
            ? ("series", $"found \"{twice}\"; expected a column other than the label and the time.")
            : null;
    }
}
