using FedActors.Analyses.Fitters;
using FedActors.Analyses.Fitters.Contests;
using FedActors.Analyses.Fitters.Contests.Costs;

namespace FedActors.Cli.Local;

/// <summary>Checks an automatic model against its limits, and says what it will cost.</summary>
internal static class InitCosts
{
    /// <summary>Comes before the files are parsed, which can take hours if they are too large.</summary>
    /// <exception cref="MalformedInputException">The run has too many sites, or a file is too large.</exception>
    public static void RequireLimits(InitPlan plan)
    {
        if (plan.Run is not StudyOptions { Plan.IsContest: true })
        {
            return;
        }

        if (ContestLimits.FindExcess(ContestSize.Measure(plan.Sites.Count, rows: 0, columns: [], classes: 0)) is { } excess)
        {
            throw new MalformedInputException($"run {plan.Run.Name}", excess);
        }

        foreach (InitSite site in plan.Sites.Where(site => site.File is not null))
        {
            ContestLimits.RequireFile(plan.NodeOf(site).Federation.Data, plan.Run.Data.RequestForSites);
        }
    }

    /// <summary>Returns the sentences for the summary; none for any other run.</summary>
    public static string[] Describe(StudyOptions run, Study study, InitTable[] tables)
    {
        if (!run.Plan.IsContest)
        {
            return [];
        }

        AutoOptions options = AutoOptions.Read(run.Plan) with { Label = study.Label! };
        options = options with { IsRegression = study.Column(study.Label!).Levels is null };
        long rows = (long)(tables.Sum(table => table.Rows) * (1 - run.Data.TestShare));
        CostPlan costs = new ContestProblem(options, study).PlanCosts(rows);
        long largest = tables.Max(table => table.Rows);
        if (ContestLimits.FindExcessAtSite(costs.Size with { Rows = largest }) is { } excess)
        {
            throw new MalformedInputException($"run {run.Name}", excess);
        }

        RunCost cost = options.Estimate(costs.Size).Estimate(largest).Repeat(study.RefitsLatest ? Refitting.Fits : 1);
        string? obstacle = options.Candidates.Contains(AutoOptions.Trees) ? costs.FindTreeObstacle(costs.Size.Features) : null;
        string costsSentence = $"In this run, {cost.Describe("the largest node")}.";
        return [costsSentence, .. obstacle is null ? [] : (string[])[$"Trees will be left out, because {obstacle}."]];
    }
}
