using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.SavedModels.AutoModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Grows trees from a constant and trees on top of the best linear model, in the same rounds, until their validation losses stop
/// falling. The refit grows the winner's trees again on all training rows.
/// </summary>
internal sealed class TreeStage(ContestProblem problem) : IContestStage<WithTrees>
{
    private const int Patience = 15;

    // A smaller relative fall of the loss in that many iterations is not worth further trees. Beyond the usual number of trees,
    // the required fall grows with their number, because each costs as much time and gains less.
    private const double Tolerance = 0.001, UsualCount = 60;

    // Trees are dropped if this many further spans of patience, at their present pace, would leave them clearly behind.
    private const double SpansAhead = 10, LeadMin = 0.1;

    // A fifth more rows support a few more trees.
    private const double RefitGrowth = 1.1;

    private readonly TreeGrower _grower = new(problem);

    public static ContestState BeginRace(ContestProblem problem, ContestSetup setup, Link link, LinearFit? linear)
    {
        string? obstacle = TreeRecipe.FindObstacle(setup, problem.PlanOf(setup));
        if (obstacle is not null && linear is null)
        {
            throw new AnalysisException($"trees are the only candidate, but {obstacle}.") { Setting = "candidates" };
        }

        var grower = new TreeGrower(problem);
        var race = new RacingTrees(setup, link, linear, Trees: []);
        if (obstacle is null && setup.Folds is not [] && problem.Options.Candidates.Contains(AutoOptions.Trees))
        {
            bool[] kinds = linear is null ? [false] : [false, true];
            return race with { Trees = Array.ConvertAll(kinds, isStacked => grower.Start(race, isStacked, count: 0)) };
        }

        if (linear is not null)
        {
            return BeginRefit(problem, race, linear.Ranking);
        }

        // There are neither validation rows nor a linear model.
        int count = (int)Math.Min(100, Math.Sqrt(setup.Labels.Rows));
        var winner = new Candidate(CandidateKind.Trees, Loss: null) { Trees = count };
        var refit = new RefittingTrees(setup, link, Linear: null, Trees: [], new Ranking([], winner));
        return refit with { Trees = [grower.Start(refit, isStacked: false, count)] };
    }

    public static ContestState BeginRefit(ContestProblem problem, WithTrees race, Ranking ranking)
    {
        bool IsNeeded(TreeEntry entry) => entry.Count > 0 && ranking.Winner.Kind switch
        {
            CandidateKind.Trees => !entry.IsStacked,
            CandidateKind.LinearAndTrees => entry.IsStacked,
            var kind => kind == CandidateKind.Average,
        };
        var grower = new TreeGrower(problem);
        var refit = new RefittingTrees(race.Setup, race.Link, race.Linear, Trees: [], ranking);
        TreeEntry[] entries =
            [.. race.Trees.Where(IsNeeded).Select(each => grower.Start(refit, each.IsStacked, (int)(RefitGrowth * each.Count)))];
        return entries is [] ? Decide(problem, grower, refit) : refit with { Trees = entries };
    }

    public string Describe(WithTrees state)
    {
        int iteration = 1 + state.Trees.Max(entry => entry.Trials.Min(trial => trial.Training!.Iteration));
        return state is RefittingTrees
            ? $"final model: tree {iteration} of {state.Trees.Max(entry => entry.Count)}"
            : $"candidates: tree {iteration}";
    }

    public ContestQuery Ask(WithTrees state)
    {
        GrowthQuery[] queries =
        [
            .. from entry in state.Trees
               from trial in entry.Trials
               where IsDue(entry, trial)
               let level = _grower.FindBooster(state, entry, trial).Ask(trial.Training!, state.Step)
               select new GrowthQuery(entry.IsStacked, trial.Fold, level)
               {
                   Start = level.Setup is null ? null : _grower.FindStart(state, entry.IsStacked, trial.Fold),
               },
        ];
        ContestQuery query =
            queries.Any(each => each.Start is not null) ? problem.AskWithPlan(state.Stage, state.Setup) : new(state.Stage);
        return query with { Trees = queries, Rows = state.Setup.Labels.Rows };
    }

    public SumLayout Layout(ContestQuery query) => query.Trees!.Index().Aggregate(
        new SumLayout { HasHistograms = true },
        (all, each) => all.Fixed(NameBehind(each.Index)).Fixed(NameSums(each.Index), each.Item.Level.Length));

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        if (PooledQuantiles.HidesSmallCells(data) || !data.AllowsTrees || !problem.Options.Candidates.Contains(AutoOptions.Trees))
        {
            throw new DisclosureException("the site's policy or the run's description does not allow trees");
        }

        SiteTrees trees = data.Cached((problem, typeof(SiteTrees)), () => new SiteTrees(problem, data));
        foreach ((int at, GrowthQuery growth) in query.Trees!.Index())
        {
            sum.Integers(NameBehind(at))[0] = trees.TryAnswer(query, growth, sum.Memory(NameSums(at))) ? 0 : 1;
        }
    }

    public ContestState Update(WithTrees state, SumReader total)
    {
        int asked = 0;
        FoldTrial Advance(TreeEntry entry, FoldTrial trial)
        {
            int at = asked++;
            SeedBooster booster = _grower.FindBooster(state, entry, trial);
            return trial with { Training =
                booster.Advance(trial.Training!, total.Span(NameBehind(at))[0], total.Span(NameSums(at))) };
        }

        TreeEntry[] entries = Array.ConvertAll(state.Trees, entry =>
        {
            TreeEntry next = entry with { Trials =
                Array.ConvertAll(entry.Trials, trial => IsDue(entry, trial) ? Advance(entry, trial) : trial) };
            return state is RacingTrees && CountScores(next) > CountScores(entry) ? Judge(state, next) : next;
        });
        state = state with { Trees = entries };
        return entries.Any(entry => entry.Trials.Any(trial => IsDue(entry, trial))) ? state : End(state);
    }

    private static string NameBehind(int at) => $"{at} behind";

    private static string NameSums(int at) => $"{at} histograms";

    /// <summary>A fold that is ahead waits for the others, because its next tree may not be needed.</summary>
    private static bool IsDue(TreeEntry entry, FoldTrial trial) => entry.End is null && !SeedBooster.IsFinished(trial.Training!)
        && entry.Trials.All(other => other.Training!.Iteration >= trial.Training!.Iteration);

    private static int CountScores(TreeEntry entry) =>
        entry.Trials.Min(trial => trial.Training!.Iteration + (trial.Training.StartsIteration ? 0 : 1));

    private static Decided Decide(ContestProblem problem, TreeGrower grower, RefittingTrees state)
    {
        PlannedModel model = grower.Assemble(state, state.Ranking.Winner.Kind, ContestRows.NoFold);
        return new Decided(state.Setup, state.Ranking, problem.Store(model, ContestJson.Default.PlannedModel));
    }

    private ContestState End(WithTrees state) => state is RefittingTrees refit
        ? Decide(problem, _grower, refit)
        : new Comparing(state.Setup, state.Link, state.Linear, state.Trees);

    private TreeEntry Judge(WithTrees state, TreeEntry entry)
    {
        double[] losses = _grower.ListLosses(state, entry);
        (int grown, double lowest) = (losses.Length - 1, losses.Min());
        entry = entry with { Count = Array.IndexOf(losses, lowest), Loss = lowest };
        if (!entry.IsStacked && grown > 0)
        {
            problem.Study.Observe?.Invoke(
                new(grown, TreeRecipe.CountMax, new Dictionary<string, double>()) { ValidationLosses = losses });
        }

        if (grown < Patience)
        {
            return entry;
        }

        double pace = losses[..^Patience].Min() - lowest, leader = state.Trees.Min(each => each.Loss ?? lowest);
        if (pace <= Tolerance * Math.Max(1, grown / UsualCount) * lowest)
        {
            return entry with { End = GrowthEnd.Converged };
        }

        if (lowest - (SpansAhead * pace) > (1 + LeadMin) * leader)
        {
            return entry with { End = GrowthEnd.Dropped };
        }

        return grown == TreeRecipe.CountMax ? entry with { End = GrowthEnd.Limit } : entry;
    }
}
