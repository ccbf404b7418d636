namespace FedActors.Sites.Admission;

/// <summary>
/// Applies the site's <see cref="HoldOutHistory"/> to the rows of a run, for training in rounds and for studies.
/// </summary>
/// <param name="isExact">Whether the run's project may ask close questions.</param>
internal sealed class HoldOutReview(SiteLedgers ledgers, NodeOptions options, bool isExact, ILogger log)
{
    public Side[] Settle(ulong[] rows, RowKeys keys, Side[] drawn, double share)
    {
        HoldOutHistory history = ledgers.HoldOuts(options);

        // A person's side follows from the identifier, wherever the rows are.
        bool canMove = share > 0 && options.Federation.Data.Csv.Table.Group is null;
        Side[] sides = canMove ? history.Recall(rows, keys, drawn, share) : drawn;
        if (options.Rules.CellMin == 1 || isExact)
        {
            return sides;
        }

        sides = history.Guard(rows, sides);
        if (sides.Count(side => side == Side.Withheld) is > 0 and var count)
        {
            log.Event(LogLevel.Warning, "data", $"{Figures.Count(count, "row")} withheld from training and testing: a side "
                + $"differs from that of an earlier run by fewer than {options.Rules.CellMin} (node.policy.cell-min). They "
                + "will be used when more rows have changed");
        }

        return sides;
    }
}
