using FedActors.Analyses.Fitters.Contests.Costs;

namespace FedActors.Computations.Agreement;

/// <summary>Chooses how an exact study computes, from its run's plan and its sites' tables.</summary>
internal sealed class StudyChoices(StudyPlan plan, IReadOnlyList<SiteTable> tables)
{
    private bool HasThreshold => tables.Any(table => table is { CellMin: > 1 } or { AuthorsFit.Applies: true });

    private bool IsCheapContest => plan is { IsContest: true, Forecasts: false };

    public Study Apply(Study study) => study with
    {
        // Only trees without any threshold have the bin edges of XGBoost.
        ProtectsEdges = plan.HoldsOut && (plan.SharesHoldOut || !plan.TrainsTrees || HasThreshold),
        CountsUnits = tables.Any(table => table.HasDependentRows),
        ChecksOutcomes = !plan.TrainsModel && tables.Count > 1,
        ChecksEvents = plan.Analyses.Any(analysis => analysis.Kind == "cox") && tables.Count > 1,
        SharesHoldOut = plan.HoldsOut && (plan.SharesHoldOut || tables.Any(table => table.HoldOut is { IsNeeded: true })),
        HasGroups = plan.HoldsOut && tables.Any(table => table.HoldOut is { HasGroups: true }),
        UsesLocalCalendar = plan.Forecasts || plan.ScoresWith(StudyPlan.LocalCalendarSetting),
        IsCheapContest = IsCheapContest,
        AllowsShortTables = IsCheapContest && tables.All(table => CostPlan.CanBeShort(table.Columns.Count)),
        RefitsLatest = plan.RefitsLatest() && tables.All(table => table.HasTimes),

        // The stamps tell this study from a stored one whose algorithm is retired.
        StaggersTrees = plan.TrainsModel,
        ForecastsFromOrigin = plan.Forecasts,
        BoundsCorrections = plan.Forecasts || plan.ScoresWith(StudyPlan.BoundedCorrectionsSetting),
    };
}
