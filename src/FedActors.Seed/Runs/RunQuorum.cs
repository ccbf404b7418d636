namespace FedActors.Seed.Runs;

/// <summary>
/// Tracks the number of sites that a run waits for, taking into account operators' changes and sites whose policy refuses the
/// run.
/// </summary>
internal sealed class RunQuorum(RunScope run)
{
    private volatile bool _hasSeenRefusals;

    /// <summary>Reads the operators' quorum change from the store. A new change is logged and announced to the sites.</summary>
    public QuorumChange Refresh()
    {
        RunOptions own = run.Options.Run;
        QuorumChange stored = run.Store.Quorums.Of(own.RunId);

        // Ignore a stored uploads-min that is no longer valid: the settings of a run without rounds may have been corrected
        // since the change was accepted.
        QuorumChange change = stored.Validate(own) is null ? stored : stored with { UploadsMin = null };
        if (run.Lane.Progress.Change(own.RunId, change))
        {
            var first = new QuorumChange(own.MembersMin, own.UploadsMin);
            run.Log.Event(LogLevel.Warning, "quorum",
                $"run {own.RunId} continues with {change}, as set by an operator; it began with {first}",
                ("run", own.RunId), ("membersMin", change.MembersMin), ("uploadsMin", change.UploadsMin));
            if (change.UploadsMin is not null)
            {
                run.DescribeToSites(run.Options with { Run = change.ApplyTo(own) });
            }
        }

        return change;
    }

    /// <summary>
    /// Returns the quorum for the aggregator. Sites that refuse the run have no session, so they are subtracted from the
    /// minimum.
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
