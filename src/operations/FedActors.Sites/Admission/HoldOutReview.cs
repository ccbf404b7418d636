namespace FedActors.Sites.Admission;

/// <summary>
/// Applies the site's <see cref="HoldOutHistory"/> to the rows of a run, for training in rounds and for studies.
/// </summary>
/// <param name="isExact">Whether the run's project may ask close questions.</param>
internal sealed class HoldOutReview(SiteLedgers ledgers, NodeOptions options, bool isExact, ILogger log)
{
    /// <summary>Returns the sides that the rows have had before, and records those of new rows.</summary>
    public Side[] Recall(ulong[] rows, Side[] drawn, double share)
    {
        // A person's side follows from the identifier, wherever the rows are.
        bool canMove = share > 0 && options.Federation.Data.Csv.Table.Group is null;
        return canMove ? ledgers.HoldOuts(options).Recall(rows, drawn, share) : drawn;
    }

    /// <inheritdoc cref="HoldOutHistory.Guard"/>
    public Side[] Guard(ulong[] rows, Side[] sides, RowChanges? changes)
    {
        if (options.Rules.CellMin == 1 || isExact)
        {
            return sides;
        }

        sides = HideFromForgotten(rows, sides);
        Side[] kept = ledgers.HoldOuts(options).Guard(rows, sides, changes);
        if (kept.Zip(sides).Count(row => row.First != row.Second) is > 0 and var count)
        {
            log.Event(LogLevel.Warning, "data", $"{Figures.Count(count, "row")} withheld from training and testing: the "
                + $"training or test rows differ from an earlier run's by fewer than {options.Rules.CellMin} "
                + "(node.policy.cell-min). They will be used when more rows have changed");
        }

        return kept;
    }

    /// <exception cref="DataRequestException">No training row would remain.</exception>
    private Side[] HideFromForgotten(ulong[] rows, Side[] sides)
    {
        if (ledgers.Record(options).FindForgotten(options.Rules.CellMin) is not { } forgotten)
        {
            return sides;
        }

        HashSet<ulong> Choose(Side side) =>
            forgotten.Choose([.. rows.Where((_, row) => sides[row] == side)], ledgers.Rows(options).Owners);
        HashSet<ulong> withheld = [.. Choose(Side.Training), .. Choose(Side.Test)];
        Side[] kept = [.. rows.Zip(sides, (row, own) => withheld.Contains(row) ? Side.Withheld : own)];
        if (sides.Contains(Side.Training) && !kept.Contains(Side.Training))
        {
            throw new DataRequestException("this site", $"it {ForgottenAnswers.TooFewRows}.", $"it {ForgottenAnswers.TooFewRows}.");
        }

        return kept;
    }
}
