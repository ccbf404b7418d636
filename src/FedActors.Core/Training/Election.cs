namespace FedActors.Core.Training;

/// <summary>
/// Keeps the finalists of an automatic run, and elects the one to export. Two models are compared on the same sites, and the later
/// one wins if its gain exceeds the doubt. Decision record 70 gives the reasons for the constants.
/// </summary>
internal sealed class Election(AutomaticTraining may, TrainingControl control, int round)
{
    public const int FinalistsMax = 4;

    // The share of what a model had gained for an absent site that later training may cost it.
    private const double RiskWhileLearning = 0.4, RiskOnceSettled = 1, RiskOfForgetting = 4;

    // About the standard deviation of the difference between two networks' losses on one row, as a share of the loss.
    private const double ChancePerRow = 0.4, ChanceMax = 0.05;

    /// <summary>Adds the scores of the model that the round started from.</summary>
    public ValidationEvidence Enter(ValidationEvidence evidence, Finalist model)
    {
        List<Finalist> finalists = [.. evidence.Finalists.Select(finalist => Update(finalist, model, evidence))];
#if FEDACTORS_PLANTED_BUG
        finalists.RemoveAll(_ => PlantedBugs.Selected == PlantedBug.BestModelLost && control.JoinedAt is not null);
#endif
        Finalist? rival = finalists.FindLast(finalist => finalist.Cohort.SequenceEqual(model.Cohort));
        bool isNew = evidence.FindRecalledIn(model.Round) is null;
        if (finalists is [] || (isNew && (rival is null || Beats(model, rival) || Beats(model, Elect(finalists)))))
        {
            finalists = [.. finalists.Where(finalist => finalist != rival), model];
        }

        Finalist winner = Elect(finalists);
        if (finalists.Count > FinalistsMax)
        {
            finalists.Remove(finalists.Where(finalist => finalist != winner).MinBy(finalist => finalist.Cohort.Count())!);
        }

        ValidationScore[] measured = [.. finalists.Append(model).SelectMany(finalist => finalist.Measured)];
        bool IsNeeded(ValidationScore score) => measured.Any(other => other.Sites.SequenceEqual(score.Sites));
        return new([.. finalists.Select(each => each with { Scores = [.. each.Scores.Where(IsNeeded)] })], model.Scores)
        {
            WinnerRound = winner.Round, Swing = StandIns.FollowSwing(evidence, model),
        };
    }

    /// <summary>Returns a finalist's loss on the sites of some scores, all of which it must have.</summary>
    public static double PoolOn(Finalist finalist, IEnumerable<ValidationScore> scores) =>
        ValidationScore.Pool(scores.Select(score => finalist.FindScore(score.Sites)!));

    private Finalist Update(Finalist finalist, Finalist model, ValidationEvidence evidence)
    {
        if (finalist.RecalledIn == model.Round)
        {
            IEnumerable<ValidationScore> others = finalist.Scores.Where(score => model.FindScore(score.Sites) is null);
            return finalist with
            {
                Scores = [.. others, .. model.Scores], PrecedesOverfitting = false, Statistics = model.Statistics,
            };
        }

        // Another last layer can change the loss by any factor, whatever the recent steps have done.
        bool swapsLayer = model.IsFitted || control.LastLayer?.OnlyValidatesIn(model.Round) == true;
        finalist = StandIns.Add(finalist, model, swapsLayer ? evidence with { Swing = double.PositiveInfinity } : evidence);

        // In the first rounds and after a join, the loss swings although the network does not overfit.
        bool isSteady = !may.IsLinear && round > StepKind.PatienceMin && !control.HasRecentJoin(round);
        bool hasRisen = ValidationScore.Pool(model.Scores) > StepKind.Overfit * PoolOn(finalist, model.Scores);
        bool isAlike = finalist.IsFitted == model.IsFitted;
        return isSteady && isAlike && hasRisen ? finalist with { PrecedesOverfitting = true } : finalist;
    }

    private Finalist Elect(List<Finalist> finalists) => finalists.Aggregate((best, later) => Beats(later, best) ? later : best);

    private bool Beats(Finalist later, Finalist earlier)
    {
        // The earlier model has no scores on the rows of a class that it has never been taught.
        if (later.IsFitted && earlier.Round < control.NewClassAt && later.Round >= control.NewClassAt)
        {
            return true;
        }

        bool Counts(ValidationScore score) => score.Sites.Except(control.Excluded ?? []).Any()
            && earlier.FindScore(score.Sites) is { } other && !(score.IsStandIn && other.IsStandIn);
        ValidationScore[] shared = [.. later.Scores.Where(Counts)];
        if (shared is [])
        {
            return false;
        }

        double loss = PoolOn(earlier, shared);
        double doubt = Math.Max(EstimateChance(earlier) * loss, EstimateHarm(later, earlier, loss));
        double credit = StatisticsPlanner.CreditFreezing(control, earlier, later) * loss;
        return loss + credit - ValidationScore.Pool(shared) >= doubt;
    }

    /// <summary>Returns the share by which one of many overfitted models can beat a better one on the validation rows.</summary>
    private double EstimateChance(Finalist earlier) => earlier.PrecedesOverfitting
        ? Math.Min(ChanceMax, ChancePerRow / Math.Sqrt((double)control.Rows / AutomaticTask.Folds))
        : 0;

    /// <summary>Returns what the absent sites, which cannot score the later model, may add to its pooled loss.</summary>
    /// <param name="loss">The earlier model's loss at the other sites.</param>
    private double EstimateHarm(Finalist later, Finalist earlier, double loss)
    {
        // A stand-in cannot show that a class was forgotten, so that doubt outlasts the site's absence.
        int[] unheard = later.ForgetsClass
            ? [.. earlier.Cohort.Except(later.Cohort)]
            : [.. earlier.Cohort.Except(later.Scores.SelectMany(score => score.Sites)).Intersect(control.MissingSites)];
        if (!may.Protects)
        {
            return 0;
        }

        if (unheard is [])
        {
            // A layer that was fitted to an absent site's sums has its classes, although that site has not scored it.
            double lost = (double)(control.Protection?.Classes?.Count ?? 1) / (control.Classes?.Count ?? 1);
            return earlier.IsFitted && later.ForgetsClass ? lost * EstimateForgetting(loss) : 0;
        }

        ValidationScore[] said = [.. earlier.Measured.Where(score => score.Sites.Intersect(unheard).Any())];
        double share = said.Sum(score => WeighSites(unheard, score, later)) / earlier.Measured.Sum(score => score.Weight);
        double reached = ValidationScore.Pool(said), first = control.History?.First ?? reached;
        if (later.ForgetsClass)
        {
            return share * EstimateForgetting(reached);
        }

        // If all sites together had stopped beating a model, the others' later gain is probably at the absent ones' expense.
        int left = control.Missing!.Where(site => unheard.Contains(site.Site)).Min(site => site.Since);
        double risk = left - 1 - earlier.Round > StepKind.PatienceMin
            ? RiskOnceSettled
            : RiskWhileLearning * EstimateDissimilarity(unheard);
        return share * risk * Math.Clamp(first - reached, 0, loss);
    }

    /// <summary>Returns what forgetting a class may add to the loss on its rows.</summary>
    private double EstimateForgetting(double reached)
    {
        // A pretrained model knew the class before its first loss.
        double untrained = Math.Max(control.History?.First ?? reached, Math.Log(control.Classes?.Count ?? 1));
        return RiskOfForgetting * Math.Max(0, untrained - reached);
    }

    /// <summary>Returns the expected dissimilarity of some sites' updates to the others'; 1 if that is unknown.</summary>
    private double EstimateDissimilarity(int[] sites)
    {
        if (control.Likeness is not { } likeness || control.Protection?.Classes is not null)
        {
            return 1;
        }

        return sites.Except(likeness.Sites).Any() ? 1 : 1 - likeness.Cosine;
    }

    /// <summary>Returns the weight of some sites in a score: by rows if the others' score shows them, otherwise by sites.</summary>
    private static double WeighSites(int[] sites, ValidationScore score, Finalist later)
    {
        double? rows = score.Weight - later.FindScore(score.Sites.Except(sites))?.Weight;
        return rows > 0 ? rows.Value : score.Weight * score.Sites.Intersect(sites).Count() / score.Sites.Count;
    }
}
