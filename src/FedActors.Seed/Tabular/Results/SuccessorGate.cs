namespace FedActors.Seed.Tabular.Results;

/// <summary>What a run's result says about its model and its rows.</summary>
/// <param name="Rows">The number of rows of each site that discloses it.</param>
internal sealed record TrainedRun(string Name, ModelSummary? Summary, IReadOnlyDictionary<string, long> Rows)
{
    public IEnumerable<TFinding> List<TFinding>() => Summary?.Findings?.OfType<TFinding>() ?? [];
}

/// <summary>Decides whether the model of a successor may replace its predecessor's. See decision 88.</summary>
internal sealed class SuccessorGate(TrainedRun successor, TrainedRun predecessor)
{
    /// <param name="obstacle">Why the models were not compared, as a clause.</param>
    public RunVerdict DecideWithout(string obstacle) =>
        FindDamage() is { } damage ? RejectRows(damage) : new(VerdictKind.NotJudged, $"There is no comparison: {obstacle}.");

    public RunVerdict Decide(ModelComparison comparison)
    {
        LossVerdict loss = comparison.Losses is { } sums ? ComparisonRule.Decide(sums) : LossVerdict.TooFewRows;
        string? damage = FindDamage() ?? FindChange(comparison) ?? FindLeak(loss);
        RunVerdict verdict = damage is null ? Conclude(loss, comparison.Losses) : RejectRows(damage);
        if (loss == LossVerdict.TooFewRows || comparison.Losses is not { } losses)
        {
            return verdict;
        }

        Interval difference = losses.EstimateDifference();
        return verdict with
        {
            Loss = new(
                comparison.Measure, losses.Rows, losses.New / losses.Rows, losses.Earlier / losses.Rows, difference.Lower!.Value,
                difference.Upper!.Value),
        };
    }

    private static RunVerdict RejectRows(string damage) => new(VerdictKind.Rejected,
        $"An export seems damaged: {damage}. Have it corrected, and retrain again. If the rows are right, begin a new line with "
        + "`fedactors start`.");

    private RunVerdict Conclude(LossVerdict loss, PairedLosses? sums) => loss switch
    {
        LossVerdict.Better => new(VerdictKind.Accepted, $"The model is clearly better than that of run {predecessor.Name}."),
        LossVerdict.Similar when sums!.Squares == 0 => new(VerdictKind.Accepted,
            $"The model predicts exactly as that of run {predecessor.Name}. Check whether the sites have new exports."),
        LossVerdict.Similar when sums!.EstimateDifference().Lower > 0 => new(VerdictKind.Accepted,
            $"The model is slightly worse than that of run {predecessor.Name}, but within the tolerance."),
        LossVerdict.Similar => new(VerdictKind.Accepted, $"The model is about as good as that of run {predecessor.Name}."),
        LossVerdict.Worse => new(VerdictKind.Rejected, $"The model is clearly worse than that of run {predecessor.Name}."),
        LossVerdict.Doubtful => new(VerdictKind.NotJudged,
            $"The model seems worse than that of run {predecessor.Name}, but the rows are too few to be sure."),
        _ when sums is null => new(VerdictKind.NotJudged,
            "No site could score both models, or the sums would reveal a site that withholds its own scores. A site needs as "
            + "many test rows that neither has seen as its node.policy.cell-min, and \"test-scores\" in node.policy.metrics. "
            + "If a node has lost its state, begin a new line with `fedactors start`."),
        _ => new(VerdictKind.NotJudged,
            $"The sites have {sums.Rows} test rows that neither model has seen. A comparison needs {ComparisonRule.RowsMin}, of "
            + $"at least {ComparisonRule.PeopleMin} people."),
    };

    /// <summary>An open question always counts. Otherwise only what is new does, because the rest was accepted.</summary>
    private string? FindDamage()
    {
        if (ListNew<Finding.ReversedLabel>(finding => [finding.Site]) is [_, ..] reversed)
        {
            return $"the label seems reversed at {string.Join(", ", reversed)}";
        }

        if (ListNew<Finding.CopiedRows>(finding => finding.Tables) is [_, ..] copied)
        {
            return $"the table of {string.Join(", ", copied)} looks appended to itself";
        }

        if (successor.Summary?.Question is { } question)
        {
            return question.TrimEnd('.');
        }

        string[] shrunk =
        [
            .. from site in successor.Rows.OrderBy(site => site.Key, StringComparer.Ordinal)
               let before = predecessor.Rows.GetValueOrDefault(site.Key)
               where 2 * site.Value < before && before >= ComparisonRule.RowsMin
               select site.Key,
        ];
        return shrunk is []
            ? null
            : $"at {string.Join(", ", shrunk)}, fewer than half of the rows of run {predecessor.Name} are left";
    }

    /// <summary>If most sites have changed and the new model has skill, the world has changed, and retraining is right.</summary>
    private string? FindChange(ModelComparison found)
    {
        bool hasSkill = successor.Summary?.AgainstConstant == ConstantComparison.Better;
        if (found.Changed == 0 || (found.Reversed == 0 && found.Changed > found.Fitting && hasSkill))
        {
            return null;
        }

        string sites = found.ChangedSites.Count == found.Changed
            ? string.Join(", ", found.ChangedSites)
            : Figures.Count(found.Changed, "site");
        return found.Reversed == found.Changed
            ? $"at {sites}, the model of run {predecessor.Name} now predicts the opposite of the label"
            : $"at {sites}, the model of run {predecessor.Name} no longer fits the rows";
    }

    /// <summary>A finding near its threshold comes and goes, but a new leak also lowers the loss.</summary>
    private string? FindLeak(LossVerdict loss) =>
        loss == LossVerdict.Better && successor.List<Finding.LabelLeak>().Any() && !predecessor.List<Finding.LabelLeak>().Any()
            ? "a column has begun to give the label away"
            : null;

    private string[] ListNew<TFinding>(Func<TFinding, IEnumerable<string>> listSites) =>
        [.. successor.List<TFinding>().SelectMany(listSites).Except(predecessor.List<TFinding>().SelectMany(listSites))];
}
