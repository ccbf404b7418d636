namespace FedActors.Seed.Runs;

/// <summary>How many sites a run waits for, with operators' changes and without sites that refuse it by policy.</summary>
internal sealed class RunQuorum(RunScope run)
{
    private volatile bool _hasSeenRefusals;

    /// <summary>Reads the operators' change from the store. A new one is logged, and described to the sites.</summary>
    public QuorumChange Refresh()
    {
        RunOptions own = run.Options.Run;
        QuorumChange stored = run.Store.Quorums.Of(own.RunId);

        // A run without rounds may have been corrected since the change was accepted.
        QuorumChange change = stored.Validate(own) is null ? stored : stored with { UploadsMin = null };
        if (run.Lane.Progress.Change(own.RunId, change))
        {
            var first = new QuorumChange(own.MembersMin, own.UploadsMin);
            run.Log.Event(LogLevel.Warning, "quorum",
                $"run {own.RunId} continues with {change}, as an operator has set; it began with {first}",
                ("run", own.RunId), ("membersMin", change.MembersMin), ("uploadsMin", change.UploadsMin));
            if (change.UploadsMin is not null)
            {
                run.DescribeToSites(run.Options with { Run = change.ApplyTo(own) });
            }
        }

        return change;
    }

    /// <summary>
    /// The same for the aggregator, to which a site that refuses the run is present although it has no session.
    /// </summary>
    public QuorumChange ForAggregator()
    {
        QuorumChange change = Refresh();
        int refused = run.Lane.Tables.Decisions.RefusedByPolicy;
        _hasSeenRefusals |= refused > 0;
        return _hasSeenRefusals
            ? change with { MembersMin = Math.Max(1, (change.MembersMin ?? run.Options.Run.MembersMin) - refused) } : change;
    }
}
