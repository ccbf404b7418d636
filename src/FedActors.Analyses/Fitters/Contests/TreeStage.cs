using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Pooling;
using FedActors.Analyses.SavedModels.AutoModels;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>
/// Grows trees from a constant and trees on top of the best linear model, in the same rounds, until their validation losses stop
/// falling. Trees for all training rows grow beside them, and so learn from the same sites; the refit completes the winner's.
/// </summary>
internal sealed class TreeStage(ContestProblem problem) : IContestStage<WithTrees>
{
    private const int Patience = 15;

    // The loss must fall by the plan's tolerance in that many iterations. Beyond the usual number of trees, the required fall
    // grows with their number, because each costs as much time and gains less.
    private const double UsualCount = 60;

    // Trees are dropped if this many further spans of patience, at their present pace, would leave them clearly behind.
    private const double SpansAhead = 10, LeadMin = 0.1;

    // Stacked trees that lower the linear model's loss by less have found nothing.
    private const double StackedGainMin = 0.01;

    // The pace is expected to fall with this power of the number of trees. Fewer iterations show no pace.
    private const double PaceExponent = 5;
    private const int CurveMin = 10;

    private readonly TreeGrower _grower = new(problem);

    public static ContestState BeginRace(ContestProblem problem, ContestSetup setup, Link link, LinearFit? linear)
    {
        string? obstacle = TreeRecipe.FindObstacle(problem, setup);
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
        var refit = new RefittingTrees(race.Setup, race.Link, race.Linear, race.Trees, ranking);
        return ListDue(refit).Any() ? refit : Decide(problem, new TreeGrower(problem), refit);
    }

    /// <summary>Estimates the iterations until a validation loss stops falling.</summary>
    /// <param name="first">The first iteration after the last newcomer. Earlier losses are those of other rows.</param>
    /// <param name="usual">The iterations that a table of this size needs if its loss keeps falling.</param>
    public static double EstimateRest(double[] losses, int first, int usual, double tolerance)
    {
        int grown = losses.Length - 1, patienceLeft = Math.Max(0, first + Patience - grown);
        double usualLeft = usual - grown;
        bool hasOwnCurve = grown - first >= CurveMin;
        double[] curve = hasOwnCurve ? losses[first..] : losses[..Math.Min(first, losses.Length)];
        if (curve.Length <= CurveMin)
        {
            return Math.Max(patienceLeft, usualLeft);
        }

        int at = hasOwnCurve ? grown : curve.Length - 1;
        double lowest = curve.Min(), pace = curve[..Math.Max(1, curve.Length - Patience)].Min() - lowest;
        double paceMin = FindPaceMin(at, lowest, tolerance);
        if (pace <= paceMin)
        {
            return patienceLeft;
        }

        double end = Math.Min(TreeRecipe.CountMax, at * Math.Pow(pace / paceMin, 1 / PaceExponent));
        return Math.Max(patienceLeft, Math.Max(usualLeft, end - grown));
    }

    public static int CountRefitLeft(RefittingTrees state) =>
        ListDue(state).Max(due => (int?)CountFinal(due.Entry) - due.Trial.Training!.Iteration) ?? 0;

    /// <summary>Takes any state with trees. A newcomer reopens the race, also after the comparison.</summary>
    public ContestState Regroup(WithTrees state, CohortChange change)
    {
        TreeEntry[] entries = Array.ConvertAll(state.Trees, entry => _grower.Regroup(state, entry, change));
        return state is not RacingTrees && entries.Any(entry => entry is { Final: not null, End: null })
            ? new RacingTrees(state.Setup, state.Link, state.Linear, entries) { Step = state.Step }
            : state with { Trees = entries };
    }

    public string Describe(WithTrees state)
    {
        if (state is not RefittingTrees)
        {
            int grown = state.Trees.Max(entry => entry.Trials.Min(trial => trial.Training!.Iteration));
            return $"candidates: tree {grown + 1} of at most {TreeRecipe.CountMax}";
        }

        (TreeEntry longest, FoldTrial final) = ListDue(state).MaxBy(due => due.Entry.Count);
        return $"final model: tree {1 + final.Training!.Iteration} of {CountFinal(longest)}";
    }

    public ContestQuery Ask(WithTrees state)
    {
        GrowthQuery[] queries =
        [
            .. from entry in state.Trees
               from trial in entry.ListModels()
               where IsDue(state, entry, trial)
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
        new SumLayout { HasHistograms = true, IsSampled = query.Trees!.Any(each => each.Level.IsSampled) },
        (all, each) => all.Fixed(SumTopic.Histograms, NameBehind(each.Index))
            .Fixed(SumTopic.Histograms, NameSums(each.Index), each.Item.Level.Length));

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        if (PooledQuantiles.HidesSmallCells(data) || !data.AllowsTrees || !problem.Options.Candidates.Contains(AutoOptions.Trees))
        {
            throw new DisclosureException("the site's policy or the run's description does not allow trees");
        }

        SiteTrees trees = data.Cached((problem, typeof(SiteTrees)), () => new SiteTrees(problem, data));
        foreach ((int at, GrowthQuery growth) in query.Trees!.Index())
        {
            sum.Integers(NameBehind(at))[0] = trees.TryAnswer(query, growth, sum.Stride, sum.Memory(NameSums(at))) ? 0 : 1;
        }
    }

    public ContestState Update(WithTrees state, SumReader total)
    {
        int asked = 0;
        TrainingState Advance(TreeEntry entry, FoldTrial trial)
        {
            int at = asked++;
            SeedBooster booster = _grower.FindBooster(state, entry, trial);
            return booster.Advance(trial.Training!, total.Span(NameBehind(at))[0], total.Span(NameSums(at)));
        }

        TreeEntry[] entries = Array.ConvertAll(state.Trees, entry =>
        {
            TreeEntry next = entry.MapModels(trial => IsDue(state, entry, trial) ? Advance(entry, trial) : trial.Training!);
            return state is RacingTrees && CountScores(next) > CountScores(entry) ? Judge(state, next) : next;
        });
        state = state with { Trees = entries };
        return ListDue(state).Any() ? state : End(state);
    }

    private static int CountFinal(TreeEntry entry) => entry.Final is null ? entry.Count : entry.FinalCount;

    private static double FindPaceMin(int grown, double loss, double tolerance) =>
        tolerance * Math.Max(1, grown / UsualCount) * loss;

    private static string NameBehind(int at) => $"{at} behind";

    private static string NameSums(int at) => $"{at} histograms";

    private static bool IsNeeded(Ranking ranking, TreeEntry entry) => entry.Count > 0 && ranking.Winner.Kind switch
    {
        CandidateKind.Trees => !entry.IsStacked,
        CandidateKind.LinearAndTrees => entry.IsStacked,
        var kind => kind == CandidateKind.Average,
    };

    private static IEnumerable<(TreeEntry Entry, FoldTrial Trial)> ListDue(WithTrees state) =>
        from entry in state.Trees from trial in entry.ListModels() where IsDue(state, entry, trial) select (entry, trial);

    /// <summary>A model that is ahead waits for the others, because its next tree may not be needed.</summary>
    private static bool IsDue(WithTrees state, TreeEntry entry, FoldTrial trial)
    {
        int iteration = trial.Training!.Iteration;
        if (SeedBooster.IsFinished(trial.Training))
        {
            return false;
        }

        if (trial != entry.Final)
        {
            return entry.End is null && entry.Trials.All(other => other.Training!.Iteration >= iteration);
        }

        // The folds have always finished one more tree than they have scored.
        return state is RefittingTrees refit
            ? IsNeeded(refit.Ranking, entry) && iteration < entry.FinalCount
            : entry.End is null && iteration <= entry.FinalCount + 1;
    }

    private static int CountScores(TreeEntry entry) =>
        entry.Trials.Min(trial => trial.Training!.Iteration + (trial.Training.StartsIteration ? 0 : 1));

    private static ContestState Decide(ContestProblem problem, TreeGrower grower, RefittingTrees state)
    {
        string Store(int fold) =>
            problem.Store(grower.Assemble(state, state.Ranking.Winner, fold), ContestJson.Default.PlannedModel);
        if (problem.PlanOf(state.Setup).Smoothing is null || state.Setup.Folds is [])
        {
            return new Decided(state.Setup, state.Ranking, Store(ContestRows.NoFold));
        }

        string[] ofFolds = Array.ConvertAll(state.Setup.Folds, each => Store(each.Fold));
        return new Challenging(state.Setup, state.Ranking, Store(ContestRows.NoFold), ofFolds);
    }

    private ContestState End(WithTrees state) => state is RefittingTrees refit
        ? Decide(problem, _grower, refit)
        : new Comparing(state.Setup, state.Link, state.Linear, state.Trees);

    private TreeEntry Judge(WithTrees state, TreeEntry entry)
    {
        double[] losses = _grower.ListLosses(state, entry);
        int grown = losses.Length - 1, first = entry.ListModels().Max(trial => trial.Training!.IterationsMin);
        if (!entry.IsStacked && grown > 0)
        {
            problem.Study.Observe?.Invoke(
                new(grown, TreeRecipe.CountMax, new Dictionary<string, double>()) { ValidationLosses = losses });
        }

        if (grown < first)
        {
            return entry;
        }

        losses = losses[first..];
        double lowest = losses.Min();
        entry = entry with
        {
            Count = first + Array.IndexOf(losses, lowest), Loss = lowest,
            End = grown == TreeRecipe.CountMax ? GrowthEnd.Limit : null,
        };
        if (losses.Length <= Patience)
        {
            return entry;
        }

        double pace = losses[..^Patience].Min() - lowest, leader = state.Trees.Min(each => each.Loss ?? lowest);
        if (pace <= FindPaceMin(grown, lowest, problem.PlanCosts(state.Setup).Tolerance))
        {
            return entry with { End = GrowthEnd.Converged };
        }

        bool isHopeless = lowest - (SpansAhead * pace) > (1 + LeadMin) * leader || IsOfNoUse(state, losses, pace, leader);
        return isHopeless ? entry with { End = GrowthEnd.Dropped } : entry;
    }

    /// <summary>
    /// Trees that cannot win often improve the average. They are given up sooner only if the stacked trees have found nothing,
    /// and if they will miss a clear share of what the leader explains. A falling pace adds at most twice its geometric series.
    /// </summary>
    private bool IsOfNoUse(WithTrees state, double[] losses, double pace, double leader)
    {
        bool IsIdle(TreeEntry entry) => entry is { IsStacked: true, End: GrowthEnd.Converged }
            && entry.Loss > (1 - StackedGainMin) * _grower.ListLosses(state, entry)[0];
        if (losses.Length <= 2 * Patience || !problem.Study.IsCheapContest || !state.Trees.Any(IsIdle))
        {
            return false;
        }

        double before = losses[..^(2 * Patience)].Min() - losses[..^Patience].Min();
        double reachable = losses.Min() - (2 * pace * pace / (before - pace));
        return before > pace && reachable - leader > LeadMin * Math.Max(leader, losses[0] - leader);
    }
}
