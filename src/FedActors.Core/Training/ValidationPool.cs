namespace FedActors.Core.Training;

/// <summary>
/// Pools the sites' validation losses. Sites differ, so a mean over those that happened to deliver in one round says more
/// about who delivered than about the model. A pooled loss therefore waits some rounds for the sites of the previous one.
/// </summary>
internal static class ValidationPool
{
    /// <summary>A mean over this many sites hardly depends on which they are.</summary>
    public const int ManySites = 30;

    /// <summary>A site counts as absent after it has had this many chances to deliver.</summary>
    public const int Chances = 8;

    // Eight long tasks without a validation loss could overfit the model unnoticed.
    private const int ChancesOfLongTasks = 2;

    /// <summary>Returns the losses that a round has disclosed.</summary>
    /// <remarks>The loss in a late update belongs to an earlier model, so it is left out.</remarks>
    /// <param name="isRobust">Whether to take the sites' median, so that a minority cannot steer the run.</param>
    public static ValidationParts PartsOf(
        RoundRecord record, RoundPlan plan, IReadOnlyList<UpdateNote> notes, CloseResult result, bool isRobust) => new(
        ReadLosses(AutomaticTask.LossName, record, plan, notes, result, isRobust),
        plan.Local.Automatic is { ComparesStatistics: true }
            ? ReadLosses(AutomaticTask.OwnLossName, record, plan, notes, result, isRobust)
            : []);

    private static ValidationSum[] ReadLosses(
        string name, RoundRecord record, RoundPlan plan, IReadOnlyList<UpdateNote> notes, CloseResult result, bool isRobust)
    {
        NamedMetric? LossIn(IEnumerable<NamedMetric>? metrics) =>
            metrics?.FirstOrDefault(metric => IsLoss(metric) && metric.Name == name);

        (int Site, NamedMetric Loss)[] told =
        [
            .. from pair in record.Accepted.Zip(notes)
               let loss = LossIn(pair.Second.Metrics)
               where plan.Masked is not null || pair.First.Key.Round == plan.Round
               where loss is not null && (plan.Masked is not null || loss is { Total: >= 0, Count: >= 1 })
               select (pair.First.Client.Value, loss),
        ];
        int[] sites = [.. told.Select(each => each.Site).Distinct().Order()];
        if (plan.Masked is { Setting.MetricSitesMin: var sitesMin })
        {
            return result.MetricSums is { } sums
                && LossIn(MetricDigits.Read(sums, notes.Select(note => note.Metrics), out _, sitesMin))
                    is { Total: >= 0, Count: >= 1 } all
                ? [new(sites, all.Total, all.Count, 0)] : [];
        }

        return isRobust && told.Length > 0
            ? [new(sites, told.Select(each => each.Loss.Value).Order().ElementAt(told.Length / 2), 1, 0)]
            : [.. told.DistinctBy(each => each.Site)
                .Select(each => new ValidationSum([each.Site], each.Loss.Total, each.Loss.Count, 0))];
    }

    /// <summary>Adds a round's parts to those that are pending.</summary>
    /// <param name="asked">The number of sites in the round's cohort.</param>
    /// <param name="isComplete">Whether the sum is final. It has no sites if none has reported.</param>
    public static ValidationSum Add(TrainingControl control, ValidationSum[] parts, int asked, out bool isComplete)
    {
        IReadOnlyList<int> awaited = [.. (control.History?.Sites ?? []).Except(control.Excluded ?? [])];
        bool Covers(ValidationSum sum) => sum.Sites.Count >= ManySites
            || (sum.Sites.Count > 0 && !awaited.Except(sum.Sites).Any());

        ValidationSum alone = Sum(parts, 1), pending = control.Pending ?? Sum([], 0);
        if (isComplete = Covers(alone))
        {
            return alone;
        }

        // A sum over several sites cannot be taken apart, so the weights even out only over the whole wait.
        bool isBySite = parts.Length > 0 && parts.All(part => part.Sites.Count == 1);
        bool IsRepeated(ValidationSum part) =>
            isBySite ? pending.Sites.Contains(part.Sites[0]) : pending.Sites.SequenceEqual(part.Sites);
        ValidationSum total = Sum([pending, .. parts.Where(part => !IsRepeated(part))], pending.Rounds + 1);
        int sampled = awaited.Except(control.MissingSites).Count();
        int chances = control.TakesLongTasks ? ChancesOfLongTasks : Chances;
        isComplete = (isBySite && Covers(total)) || total.Rounds >= chances * Math.Max(1, sampled / Math.Max(1, asked));
        return alone.Sites.SequenceEqual(total.Sites) ? alone with { Rounds = total.Rounds } : total;
    }

    /// <summary>
    /// Returns what counts as the scores of the model that a round started from. If the same sites rarely meet again, as in
    /// samples, only a sum over several rounds can be compared with an earlier one.
    /// </summary>
    /// <param name="complete">The sum that the round has completed, or null.</param>
    public static ValidationScore[] ListScores(
        TrainingControl control, ValidationSum[] parts, ValidationSum? complete, bool asksAll)
    {
        if (complete is { Sites.Count: >= ManySites })
        {
            return [new([.. control.Seen.Order()], complete.Total, complete.Weight)];
        }

        bool isBySite = parts.All(part => part.Sites.Count == 1);
        bool hasUsualSites = complete is not null && complete.Sites.SequenceEqual(control.History?.Sites ?? []);
        if (asksAll && (isBySite || !hasUsualSites))
        {
            return [.. parts.Select(part => new ValidationScore(part.Sites, part.Total, part.Weight))];
        }

        return complete is { Sites.Count: > 0 } ? [new(complete.Sites, complete.Total, complete.Weight)] : [];
    }

    public static bool IsLoss(NamedMetric metric) =>
        metric is { Name: AutomaticTask.LossName or AutomaticTask.OwnLossName, Kind: MetricKind.Mean, IsOfTraining: false };

    private static ValidationSum Sum(ValidationSum[] parts, int rounds) => new(
        [.. parts.SelectMany(part => part.Sites).Distinct().Order()], parts.Sum(part => part.Total),
        parts.Sum(part => part.Weight), rounds);
}
